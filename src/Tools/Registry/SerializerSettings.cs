using System.Text.Json;
using Compat.Client.Cluster;
using Compat.Operations.Sending;
using Compat.Platform.Files;
using Compat.Schemas.Formats;
using Compat.Schemas.Parsing;
using Compat.Schemas.Protobuf;
using Compat.Schemas.Remote;
using Compat.Schemas.Serdes;
using Compat.Tools.Framework;

namespace Compat.Tools.Registry;

/// <summary>The properties of Confluent's readers and serializers, for keys or for values. Each throws <see cref="FormatException"/> for a value that it cannot use.</summary>
internal sealed class SerializerSettings(Dictionary<string, string> properties, bool isKey)
{
    private const string Strategies = "io.confluent.kafka.serializers.subject.";
    private const string IdSerializers = "io.confluent.kafka.serializers.schema.id.";

    private readonly ClientSettings _settings = new(properties);

    public bool IsKey => isKey;

    /// <summary>The subject that replaces the name strategy.</summary>
    public string? Subject { get; init; }

    /// <summary>Whether a property changes how a registered schema is found or applied.</summary>
    public bool IsCustomized =>
        UsedId is not null || UsesHeader || !ValidatesJson || (MessageName ?? Own("subject.name.strategy")) is not null;

    public string Part => isKey ? "key" : "value";

    /// <summary>Whether the properties give a schema, in any of the three ways.</summary>
    public bool HasSchema => Own("schema") is not null || Own("schema.file") is not null || Own("schema.id") is not null;

    /// <summary>The Protobuf message; null for the first one.</summary>
    public string? MessageName => Own("schema.full.name");

    public bool Registers => IsTrue(properties.ContainsKey("auto.register") ? "auto.register" : "auto.register.schemas", true);

    public bool UsesLatest => IsTrue("use.latest.version", false);

    public bool Normalizes => IsTrue("normalize.schemas", false);

    public bool ValidatesJson => IsTrue("json.fail.invalid.schema", true);

    /// <summary>The id to write instead of that of the given schema.</summary>
    public SchemaId? UsedId => _settings.Number("use.schema.id", -1, min: -1) is >= 0 and var id ? new SchemaId((int)id) : null;

    /// <summary>Whether the registry's schema must be able to read data of the given one.</summary>
    public bool ChecksCompatibility => IsTrue(UsedId is null ? "latest.compatibility.strict" : "id.compatibility.strict", true);

    public bool UsesHeader => _settings.Choice($"{Part}.schema.id.serializer", IdSerializers + "PrefixSchemaIdSerializer", IdSerializers + "HeaderSchemaIdSerializer") == 1;

    /// <summary>The schema that the properties give; null if they give none.</summary>
    public RemoteSchema? ReadSchema(SchemaType type, ToolFiles files, RemoteSchemas schemas, string topic)
    {
        if (Own("schema.id") is not null)
        {
            return schemas.Client.Get(new SchemaId((int)_settings.Number($"{Part}.schema.id", 0)), WireFormat.SubjectOf(topic, isKey));
        }

        if ((Own("schema") ?? (Own("schema.file") is { } file ? files.ReadText(file) : null)) is not { } text)
        {
            return null;
        }

        List<RemoteReference> references = ReadReferences();
        if (Own("refs") is null && Own("schema") is null && Own("schema.file") is { } path)
        {
            references = ResolveImports(new RemoteSchema(type, text), path, files, schemas);
        }

        return new RemoteSchema(type, text) { References = references, Metadata = ObjectOf("metadata"), RuleSet = ObjectOf("rule.set") };
    }

    /// <summary>The subject under the name strategy.</summary>
    public string SubjectOf(string topic, ParsedSchema? schema, RegistryClient client)
    {
        string setting = $"{Part}.subject.name.strategy";
        int? strategy = _settings.Choice(
            setting, Strategies + "AssociatedNameStrategy", Strategies + "TopicNameStrategy", Strategies + "RecordNameStrategy", Strategies + "TopicRecordNameStrategy");
        return strategy switch
        {
            null or 0 => client.AssociatedSubject(topic, isKey) ?? WireFormat.SubjectOf(topic, isKey),
            1 => WireFormat.SubjectOf(topic, isKey),
            _ => (strategy == 3 ? $"{topic}-" : "") + (MessageName ?? schema?.Name
                ?? throw new FormatException($"This {setting} needs a {Part} schema with a name: an Avro record, a Protobuf message, or a JSON Schema with a title.")),
        };
    }

    private static string? FindError(Func<ParsedSchema> parse)
    {
        try
        {
            parse();
            return null;
        }
        catch (SchemaException invalid)
        {
            return invalid.Message;
        }
    }

    private List<RemoteReference> ResolveImports(RemoteSchema schema, string path, ToolFiles files, RemoteSchemas schemas)
    {
        // References change a schema's id, so a file that is valid alone gets none. It may import only options.
        if (FindError(() => SchemaParser.Parse(schema.Type, new SchemaSource(schema.Text, []))) is not { } errorAlone)
        {
            return [];
        }

        var imports = new SchemaFiles(schemas.Client, new SettingFiles(), files.List)
        {
            Registers = Registers,
            Normalizes = Normalizes,
            ImportRoot = files.FullPath("."),
        };
        List<RemoteReference> references = imports.RegisterImports(files.FullPath(path), schema.Type, schema.Text);

        // The client's lenient parser accepts unknown Protobuf types.
        bool lacksImports = schema.Type == SchemaType.Protobuf && references.Count == 0 && ProtobufSchema.ImportsOf(schema.Text).Count > 0;
        string? error = lacksImports ? errorAlone : FindError(() => schemas.Parse(schema with { References = references }));
        if (error is not null)
        {
            throw new SchemaException($"{error} If it needs another file, put that beside it, or name a registered one in {Part}.refs.");
        }

        return references;
    }

    private string? Own(string name) => _settings.Text($"{Part}.{name}");

    private bool IsTrue(string name, bool fallback) => _settings.Choice(name, "false", "true") is { } index ? index == 1 : fallback;

    private List<RemoteReference> ReadReferences()
    {
        try
        {
            using var json = JsonDocument.Parse(Own("refs") ?? "[]");
            return RemoteSchema.ReadReferences(json.RootElement);
        }
        catch (JsonException e)
        {
            throw new FormatException($"{Part}.refs must look like [{{\"name\":\"NAME\",\"subject\":\"SUBJECT\",\"version\":1}}]: {e.Message}", e);
        }
    }

    private string? ObjectOf(string name)
    {
        try
        {
            using var json = JsonDocument.Parse(Own(name) ?? "{}");
            return json.RootElement.ValueKind == JsonValueKind.Object ? Own(name) : throw new JsonException("it is another value");
        }
        catch (JsonException e)
        {
            throw new FormatException($"{Part}.{name} must be a JSON object: {e.Message}", e);
        }
    }
}
