using System.Globalization;
using System.Text.Json;
using Compat.Schemas.Formats;
using Compat.Schemas.Registry;
using Compat.Schemas.Registry.Decisions;

namespace Compat.Web.Registry.Api;

/// <summary>The path, query and body of a request.</summary>
internal sealed class ApiRequest
{
    private readonly RequestTarget _target;
    private JsonElement? _body;

    /// <summary>Takes the raw request target, because ASP.NET Core's decoded path drops the context <c>.</c>.</summary>
    public ApiRequest(string target)
    {
        _target = new RequestTarget(target);
        Path = _target.Segments;
        if (Path is ["contexts", var context, .. var rest])
        {
            Context = PrefixOf(context);
            Path = rest is ["contexts", _] ? throw NotFound("The path has two contexts.") : rest.Length > 0 || Context == "" ? rest : Path;
        }
    }

    /// <summary>The decoded segments, without a leading <c>contexts/{context}</c> unless that is all.</summary>
    public string[] Path { get; }

    /// <summary>The prefix of the context in the path, or null if the path has none.</summary>
    public string? Context { get; }

    /// <summary>The body of a POST or PUT.</summary>
    public ReadOnlyMemory<byte> Content { get; set; }

    public string? Format => Text("format");

    public bool IncludesDeleted => Flag("deleted");

    public Deleted Deleted => IncludesDeleted ? Deleted.Included : Deleted.Excluded;

    public Page Page => new(Number("offset"), Number("limit"));

    /// <summary>Confluent's web layer answers so for a path that it does not know, and for a number that it cannot read.</summary>
    public static RegistryException NotFound(string reason) => new(404, 404, "HTTP 404 Not Found. " + reason);

    /// <summary>A name in the path's context, unless it has a context of its own.</summary>
    public string Qualify(string name) => SubjectNames.IsQualified(name) || name.StartsWith(SubjectNames.AnyContext, StringComparison.Ordinal) ? name : Context + name;

    /// <summary>The subject in a segment. Without that segment it is the path's context.</summary>
    public string Subject(int segment = 1) => Qualify(segment < Path.Length ? Path[segment] : "");

    /// <summary>The version in a segment, with -1 for the latest.</summary>
    public int Version(int segment = 3)
    {
        string text = Path[segment].Trim();
        return text.Equals("latest", StringComparison.OrdinalIgnoreCase) ? -1
            : TryParse(text, out int version) && version is > 0 or -1 ? version
            : throw new RegistryException(422, 42202, $"The specified version '{SchemaJson.Printable(text, 100)}' is not a valid version id. "
                + "Allowed values are between [1, 2^31-1] and the string \"latest\"");
    }

    public int Id() => TryParse(Path[2], out int id) ? id : throw NotFound("A schema's id is a whole number of 32 bits.");

    public string? Text(string name) => Texts(name).FirstOrDefault();

    public List<string> Texts(string name) => _target.Values(name);

    /// <summary>.NET and Python send <c>True</c>. Every other value means false.</summary>
    public bool Flag(string name) => "true".Equals(Text(name), StringComparison.OrdinalIgnoreCase);

    public JsonElement Body() => _body ??= ParseBody();

    private JsonElement ParseBody()
    {
        ReadOnlySpan<byte> text = Content.Span;
        try
        {
            JsonElement body = text.Trim(" \t\r\n"u8).IsEmpty ? default : SchemaJson.Parse(text, "The request's body", allowTrailingText: true);
            return body.ValueKind == JsonValueKind.Object ? body
                : body.ValueKind is JsonValueKind.Undefined or JsonValueKind.Null ? throw new RegistryException(422, 422, "The request has no body. Send a JSON object.")
                : throw new RegistryException(400, 400, "The request's body must be a JSON object.");
        }
        catch (SchemaException invalid)
        {
            throw new RegistryException(400, 400, invalid.Message);
        }
    }

    public SchemaRequest Schema() => new(Body()) { Normalize = Flag("normalize") };

    private static bool TryParse(string text, out int number) => int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out number);

    /// <summary>Takes <c>east</c>, <c>.east</c> and <c>:.east:</c>.</summary>
    private static string PrefixOf(string context)
    {
        string name = context.StartsWith(':') ? context[1..] : context;
        name = name.EndsWith(':') ? name[..^1] : name;
        return name.Contains(':')
            ? throw new RegistryException(400, 400, $"Context name {SchemaJson.Quote(name)} cannot contain a colon")
            : SubjectNames.PrefixOf(name.StartsWith('.') ? name : "." + name);
    }

    private int Number(string name) => Text(name) is not { Length: > 0 } text ? 0 : TryParse(text, out int number) ? number : throw NotFound($"The {name} must be a whole number.");
}
