using Compat.Wire.Generator.Model;

namespace Compat.Wire.Generator.Parsing;

/// <summary>Parses the first line of a type, an API, a message or a structure.</summary>
internal sealed class HeadParser(SourceLine line, List<Problem> problems)
{
    private readonly WordReader _words = new(line, problems);

    public bool IsType => _words.Peek() == "type";

    public bool IsApi => _words.Peek() == "api";

    public bool IsError => _words.Peek() == "error";

    /// <summary>Reads <c>struct Name versions</c> and takes the fields below it.</summary>
    public static StructDeclaration ParseStruct(SourceLine line, EquatableArray<FieldDeclaration> fields, List<Problem> problems)
    {
        WordReader words = new(line, problems);
        words.Take();
        string name = words.TakeName("the structure's name");
        VersionRange? versions = words.HasMore ? words.TakeVersions() : null;
        words.ExpectEnd();
        return new StructDeclaration(name, versions, fields, line.Span);
    }

    /// <summary>Reads <c>type TopicName string</c> or <c>type ErrorCode int16 as ErrorCode</c>.</summary>
    public TypeDeclaration ParseType()
    {
        _words.Take();
        string name = _words.TakeName("the type's name");
        string primitive = _words.Take("a primitive type");
        if (!FieldTypes.TryParse(primitive, out FieldType type) && primitive.Length > 0)
        {
            _words.Report(ProblemKind.Name, $"'{primitive}' is not a primitive type.", _words.LastSpan);
        }

        string? enumName = _words.TryTake("as") ? _words.TakeName("the name of an enum") : null;
        if (enumName is not null && !type.IsInteger())
        {
            _words.Report(ProblemKind.Field, "Only a type of whole numbers can be an enum.", _words.LastSpan);
        }

        _words.ExpectEnd();
        return new TypeDeclaration(name, type, enumName, line.Span);
    }

    /// <summary>Reads <c>error 7 RequestTimedOut retriable : The message.</c></summary>
    public ErrorSchema ParseError()
    {
        _words.Take();
        int code = _words.TryTake("-1") ? -1 : _words.TakeNumber("the error's code");
        string name = _words.TakeName("the error's name");
        bool isRetriable = _words.TryTake("retriable");
        if (!_words.TryTake(":") || !_words.HasMore)
        {
            _words.Report(ProblemKind.Syntax, "An error ends with a colon and its message.", line.Span);
        }

        return new ErrorSchema(code, name, isRetriable, _words.TakeRest());
    }

    /// <summary>Reads <c>api 19 CreateTopics on broker controller forwarded needs Create:Cluster Create:Topic</c>.</summary>
    public ApiDeclaration ParseApi()
    {
        _words.Take();
        int key = _words.TakeNumber("the API's key");
        string name = _words.TakeName("the API's name");
        bool onBroker = false;
        bool onController = false;
        int currentFrom = -1;
        if (_words.TryTake("on"))
        {
            onBroker = _words.TryTake("broker");
            onController = _words.TryTake("controller");
        }

        if (!onBroker && !onController)
        {
            _words.Report(ProblemKind.Syntax, "The API should say which listeners serve it: on broker, on controller, or on broker controller.", line.Span);
        }

        bool isForwarded = _words.TryTake("forwarded");
        List<PermissionDeclaration> permissions = [];
        if (_words.TryTake("needs"))
        {
            do
            {
                permissions.Add(ParsePermission());
            }
            while (_words.Peek().Contains(':'));
        }

        if (_words.TryTake("current") && _words.TryTake("from"))
        {
            currentFrom = _words.TakeNumber("the first version that Kafka 4 serves");
        }

        _words.ExpectEnd();
        return new ApiDeclaration(key, name, onBroker, onController, isForwarded, new(permissions), currentFrom, line.Comment, line.Span);
    }

    /// <summary>Reads the head of a message, for example <c>request 3-13 flexible 9+</c>; null when the line is none.</summary>
    public MessageDeclaration? TryParseMessage(ApiDeclaration? api) => _words.Peek() switch
    {
        "request" => ParseOfApi(MessageKind.Request, api, "Request"),
        "response" => ParseOfApi(MessageKind.Response, api, "Response"),
        "metadata" => ParseNumbered(MessageKind.Metadata),
        "record-key" => ParseNumbered(MessageKind.RecordKey),
        "record-value" => ParseNumbered(MessageKind.RecordValue),
        "header" => ParseNamed(MessageKind.Header),
        "data" => ParseNamed(MessageKind.Data),
        _ => null,
    };

    private PermissionDeclaration ParsePermission()
    {
        string[] names = _words.Take("a permission").Split(':');
        if (names.Length == 2 && names.All(name => name.Length > 0))
        {
            return new PermissionDeclaration(names[0], names[1]);
        }

        _words.Report(ProblemKind.Syntax, "A permission is an operation and a type of resource, such as Write:Topic.", _words.LastSpan);
        return new PermissionDeclaration("", "");
    }

    private MessageDeclaration ParseOfApi(MessageKind kind, ApiDeclaration? api, string suffix)
    {
        _words.Take();
        if (api is null)
        {
            _words.Report(ProblemKind.Syntax, "A request or response must follow the line of its api.", line.Span);
        }

        MessageDeclaration message = ParseVersions(kind, api?.Key ?? -1, api?.Name + suffix);
        return message with { Summary = $"{suffix} of {api?.Name}. {api?.Summary}" };
    }

    private MessageDeclaration ParseNumbered(MessageKind kind)
    {
        _words.Take();
        int key = _words.TakeNumber("the record's type");
        return ParseVersions(kind, key, _words.TakeName("the message's name"));
    }

    private MessageDeclaration ParseNamed(MessageKind kind)
    {
        _words.Take();
        return ParseVersions(kind, -1, _words.TakeName("the message's name"));
    }

    private MessageDeclaration ParseVersions(MessageKind kind, int key, string name)
    {
        VersionRange versions = _words.TakeVersions();
        VersionRange flexible = _words.TryTake("flexible") ? _words.TakeVersions() : VersionRange.None;
        bool isUnstable = _words.TryTake("latest") && _words.TryTake("unstable");
        _words.ExpectEnd();
        return new MessageDeclaration(
            kind, key, name, versions, flexible, isUnstable, line.Comment, default, default, line.Span);
    }
}
