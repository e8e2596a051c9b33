namespace Compat.Wire.Generator.Model;

// A page after name resolution. It has no source positions, so moving a comment gives an equal model.

/// <summary>A message that code is emitted for.</summary>
/// <param name="Kind">What sort of message it is.</param>
/// <param name="Key">The API key, the metadata record's type or the coordinator record's type; -1 for messages without one.</param>
/// <param name="Name">The full name, which the class has too.</param>
/// <param name="Versions">The versions it exists in.</param>
/// <param name="Flexible">The versions in the flexible encoding.</param>
/// <param name="IsLatestUnstable">True when the last version may still change.</param>
/// <param name="Summary">What it is for.</param>
/// <param name="Fields">Its own fields.</param>
/// <param name="Structs">The structures inside it, each once.</param>
public sealed record MessageSchema(
    MessageKind Kind,
    int Key,
    string Name,
    VersionRange Versions,
    VersionRange Flexible,
    bool IsLatestUnstable,
    string Summary,
    EquatableArray<FieldSchema> Fields,
    EquatableArray<StructSchema> Structs)
{
    /// <summary>The structure of a field, or null if the field has a primitive type.</summary>
    public StructSchema? StructOf(FieldSchema field) =>
        field.Type == FieldType.Struct ? Structs.First(declared => declared.Name == field.TypeName) : null;
}

/// <summary>A structure inside a message.</summary>
/// <param name="Name">The name on the page.</param>
/// <param name="ClassName">The name of its class.</param>
/// <param name="Versions">The versions it exists in.</param>
/// <param name="Fields">Its fields.</param>
public sealed record StructSchema(string Name, string ClassName, VersionRange Versions, EquatableArray<FieldSchema> Fields);

/// <summary>A field.</summary>
/// <param name="Name">The name, which the property has too.</param>
/// <param name="Type">The type on the wire.</param>
/// <param name="TypeName">The domain type, primitive type or structure as the page names it.</param>
/// <param name="EnumName">The C# enum of the field, or null.</param>
/// <param name="IsArray">True for an array of the type.</param>
/// <param name="Versions">The versions that have the field.</param>
/// <param name="Nullable">The versions in which it may be null.</param>
/// <param name="Tag">Its tag, or -1.</param>
/// <param name="TaggedVersions">The versions in which it is tagged.</param>
/// <param name="Default">The default as written, or null when none is.</param>
/// <param name="IsIgnorable">True when a version without the field drops its value silently.</param>
/// <param name="IsMapKey">True when it is part of what tells the elements of an array apart.</param>
/// <param name="IsNeverFlexible">True when it keeps the older encoding in flexible versions.</param>
public sealed record FieldSchema(
    string Name,
    FieldType Type,
    string TypeName,
    string? EnumName,
    bool IsArray,
    VersionRange Versions,
    VersionRange Nullable,
    int Tag,
    VersionRange TaggedVersions,
    string? Default,
    bool IsIgnorable,
    bool IsMapKey,
    bool IsNeverFlexible)
{
    /// <summary>The field's part in error responses.</summary>
    public ErrorMarks ErrorMarks { get; init; }

    /// <summary>True for a single error code.</summary>
    public bool IsErrorCode => EnumName == "ErrorCode" && !IsArray;

    /// <summary>True when the field is null unless it is set.</summary>
    public bool IsNullByDefault => Default == "null";

    /// <summary>The versions in which the field is present and not tagged.</summary>
    public VersionRange PlainVersions =>
        TaggedVersions.IsEmpty ? Versions : Versions.And(new VersionRange(0, TaggedVersions.Low - 1));
}

/// <summary>The marks of a field that the generated error response and the names of a request depend on.</summary>
/// <param name="From">The request fields that a response field mirrors, separated by commas; null if the domain types decide.</param>
/// <param name="Value">The value of a response field in an error response; null for its default.</param>
/// <param name="IsDistinct">True for a response list that has one entry per name, even if the request repeats the name.</param>
/// <param name="IsSecondary">True for a request field whose topics are not the subject of the request.</param>
public readonly record struct ErrorMarks(string? From, string? Value, bool IsDistinct, bool IsSecondary);

/// <summary>An error code.</summary>
/// <param name="Code">Its number.</param>
/// <param name="Name">Its name in the enum.</param>
/// <param name="IsRetriable">True when clients repeat the request.</param>
/// <param name="Message">The sentence that explains it.</param>
public sealed record ErrorSchema(int Code, string Name, bool IsRetriable, string Message);

/// <summary>The row of an API in the catalog.</summary>
/// <param name="Key">The API's key.</param>
/// <param name="Name">The API's name.</param>
/// <param name="OnBroker">True when brokers' listeners serve it.</param>
/// <param name="OnController">True when controllers' listeners serve it.</param>
/// <param name="IsForwarded">True when brokers have the active controller carry it out.</param>
/// <param name="Permissions">What a client has to be allowed.</param>
/// <param name="CurrentFrom">The first version that Kafka 4 serves.</param>
/// <param name="Versions">The versions of the request.</param>
/// <param name="RequestFlexible">The request's versions in the flexible encoding.</param>
/// <param name="ResponseFlexible">The response's versions in the flexible encoding.</param>
/// <param name="IsLatestUnstable">True when the last version may still change.</param>
/// <param name="Summary">What it is for.</param>
public sealed record ApiSchema(
    int Key,
    string Name,
    bool OnBroker,
    bool OnController,
    bool IsForwarded,
    EquatableArray<PermissionDeclaration> Permissions,
    int CurrentFrom,
    VersionRange Versions,
    VersionRange RequestFlexible,
    VersionRange ResponseFlexible,
    bool IsLatestUnstable,
    string Summary);

/// <summary>A resolved page.</summary>
/// <param name="Name">The page's file name without its extension.</param>
/// <param name="Api">The row of its API, or null.</param>
/// <param name="Messages">Its messages.</param>
/// <param name="Errors">Its error codes.</param>
public sealed record PageSchema(string Name, ApiSchema? Api, EquatableArray<MessageSchema> Messages, EquatableArray<ErrorSchema> Errors)
{
    /// <summary>The request of the page's API.</summary>
    internal MessageSchema Request => Messages.First(message => message.Kind == MessageKind.Request);

    /// <summary>The response of the page's API.</summary>
    internal MessageSchema Response => Messages.First(message => message.Kind == MessageKind.Response);
}
