using Compat.Schemas.Formats;

namespace Compat.Schemas.Registry.Decisions;

/// <summary>The errors that several decisions give. Clients match the codes, and their tests match how the messages begin.</summary>
internal static class Errors
{
    public static RegistryException TooLarge(string what, int limit) =>
        new(422, 42209, $"The {what} is too large: the limit is {limit} bytes. Move parts of a large schema to other subjects, and refer to them.");

    public static RegistryException SubjectNotFound(string subject) => new(404, 40401, $"Subject {Quote(subject)} not found.");

    public static RegistryException VersionNotFound(int version) => new(404, 40402, $"Version {version} not found.");

    public static RegistryException InvalidSchema(string type, string details) => new(422, 42201, $"Invalid schema of type {type}, details: {details}");

    public static RegistryException EmptySchema() => new(422, 42201, "Empty schema. Send the schema as a string in the member \"schema\".");

    public static RegistryException NotPermitted(string message) => new(422, 42205, message);

    public static RegistryException Forbidden(RegistryRight right, string? subject)
    {
        string operation = right switch { RegistryRight.Read => "Read", RegistryRight.Write => "Write", RegistryRight.Delete => "Delete", _ => "Configure" };
        return new(403, 40301, $"User is denied operation {operation} on {(subject is null ? "the registry's global settings" : "Subject: " + Quote(subject))}");
    }

    public static string Quote(string name) => $"'{SchemaJson.Printable(name, 300)}'";

    /// <summary>What a message calls a subject or a context.</summary>
    public static string Describe(string subject) =>
        SubjectNames.IsContext(subject) ? "Context " + Quote(SubjectNames.NameOfContext(subject)) : "Subject " + Quote(subject);
}
