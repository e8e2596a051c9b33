using Compat.Client.Cluster;
using Compat.Operations.Records;
using Compat.Operations.Sending;
using Compat.Operations.Values;
using Compat.Schemas.Formats;
using Compat.Schemas.Registry;
using Compat.Schemas.Registry.Merging;
using Compat.Schemas.Remote;
using Compat.Schemas.Serdes;
using Compat.Tools.Framework;
using Compat.Tools.Registry;

namespace Compat.Tools.Producing;

/// <summary>The topic of <c>compat send</c>, as the cluster, the registry and the command line describe it.</summary>
internal sealed class SendTarget(ToolRun run, Dictionary<string, string> properties, WriteOptions options, RecordSender sender)
    : WriteTarget(sender.Topic, PolicyOf(run.Arguments, options))
{
    private readonly bool _hasSchemaFile = run.Arguments.Has("schema");
    private readonly bool _hasKeySchemaFile = run.Arguments.Has("key-schema");
    private readonly Dictionary<bool, WriterSchema?> _given = [];
    private readonly Dictionary<bool, string> _checkedTexts = [];
    private bool _isWriting;
    private Lazy<RemoteSchemas?>? _unasked;

    /// <summary>Whether records are sent as they arrive. Set it before the first one.</summary>
    public bool IsStreamed { get; set; }

    public override TopicRules Rules => field ??= ReadRules();

    public override RemoteSchemas Registry => field ??= run.RegistryOfCommand(properties);

    public override RemoteSchemas? RegistryOfIds => EnforcesSchemas ? Registry : (_unasked ??= new(FindUnaskedRegistry)).Value;

    public bool EnforcesSchemas => Policy.EnforcesSchemas;

    public override KafkaClient? KeyReader => sender.IsRoundRobin ? null : sender.Client;

    public override void Check(RecordLine record)
    {
        // The sender of a pipe counts such a record as failed.
        if (!(IsStreamed && _isWriting) && RecordSender.SizeOf(record.ToRecord(Topic)) is var size && size > sender.MaxLineBytes)
        {
            throw new LineException(record.Line, $"The record needs {size} bytes, and max.request.size allows {sender.MaxLineBytes}.");
        }
    }

    public override void BeginWriting()
    {
        _isWriting = true;
        _given.Clear();
    }

    public override TopicFormat Decide(bool isKey, FormatChoice choice)
    {
        if (EnforcesSchemas && choice.Subject is null && !choice.Format.IsPlain())
        {
            choice = choice with { Subject = Registry.Client.AssociatedSubject(Topic, isKey) };
        }

        return choice.IgnoresStored ? DecideBy(sample: null) : DecideWithSample(DecideBy, sender.Client, run.Time, run.Interrupted);

        TopicFormat DecideBy(StoredSample? sample) => TopicFormat.Decide(RegistryOfIds, Topic, isKey, choice, sample);
    }

    public override WriterSchema? GivenSchema(RecordLine record, bool isKey)
    {
        if (!EnforcesSchemas || !(record.IsEvent || _hasSchemaFile || (isKey && _hasKeySchemaFile)))
        {
            return null;
        }

        if (!_given.TryGetValue(isKey, out WriterSchema? schema))
        {
            schema = ReadGivenSchema(isKey);
            _given[isKey] = schema;
        }

        return schema;
    }

    public override string? FindUnreachableSchema()
    {
        // Stored records show the format themselves.
        if (RegistryOfIds is not null || HasSampledRecords)
        {
            return null;
        }

        string subject = WireFormat.SubjectOf(Topic, isKey: false);
        return StoredSubjects.ContainsAsync(sender.Client, subject, run.Interrupted).GetAwaiter().GetResult()
            ? $"A schema was registered for {subject}. To encode the values with it, use --registry URL."
            : null;
    }

    /// <summary>A second client of <see cref="RegistryOfIds"/>, because a client serves only one thread.</summary>
    public RemoteSchemas? OpenRegistryOfOutputs() => RegistryOfIds is null
        ? null
        : run.RegistryOfCommand(properties);

    private static WritePolicy PolicyOf(ParsedArguments arguments, WriteOptions options) => new()
    {
        EnforcesSchemas = arguments.Count("key-schema", "key-subject", "value-subject") > 0 || NeedsValueSchema(arguments, options),
        RequiresValueSchema = NeedsValueSchema(arguments, options),
    };

    private static bool NeedsValueSchema(ParsedArguments arguments, WriteOptions options) =>
        arguments.Count("registry", "schema", "schema-type") > 0 || options.Key.Format.NeedsSchema() || options.Value.Format.NeedsSchema();

    /// <summary>The broker judges a single value or typed lines itself, so they need no further requests.</summary>
    private TopicRules ReadRules()
    {
        ParsedArguments arguments = run.Arguments;
        if (SendOptions.FileOf(arguments) is null && arguments.Words.Count <= 2 && arguments.Count("dry-run", "schema", "key-schema") == 0)
        {
            return new TopicRules();
        }

        TopicRules rules = TopicRules.ReadAsync(sender.Client, Topic, run.Interrupted).GetAwaiter().GetResult();
        if (IsStreamed)
        {
            // A pipe may stay open for days, while the time advances and the topic gets partitions. The broker judges both.
            rules = rules with { Partitions = int.MaxValue, MaxFutureMs = long.MaxValue };
        }

        bool compresses = properties.GetValueOrDefault("compression.type", "none") != "none";
        return compresses ? rules with { MaxBatchBytes = long.MaxValue } : rules;
    }

    /// <summary>
    /// The registry of the client settings, the broker's own, or the default one of a default broker. Any other may belong to another cluster.
    /// </summary>
    private RemoteSchemas? FindUnaskedRegistry()
    {
        bool isNamed = properties.ContainsKey(RegistrySettings.UrlSetting);
        if (!isNamed && BrokerRegistry.FindAsync(sender.Client, run.Interrupted, run.Interrupted).GetAwaiter().GetResult() is { } own)
        {
            return own.HasSchemas ? new RemoteSchemas(new RegistryClient(own), run.Time) : null;
        }

        if (!isNamed && !RegistrySetup.HasDefaultBroker(properties))
        {
            return null;
        }

        try
        {
            RemoteSchemas registry = run.RegistryOfCommand(new(properties)
            {
                ["max.retries"] = "0",
                ["http.connect.timeout.ms"] = isNamed ? "3000" : "500",
            });
            if (!isNamed)
            {
                // A broker need not have a registry, so only a named one is missed with a warning.
                registry.FetchLatest(WireFormat.SubjectOf(Topic, isKey: false));
            }

            return registry;
        }
        catch (Exception e) when (e is FormatException or RegistryClientException or SchemaException)
        {
            return null;
        }
    }

    private WriterSchema? ReadGivenSchema(bool isKey)
    {
        string side = isKey ? "key" : "value";
        FormatChoice choice = isKey ? options.Key : options.Value;
        Dictionary<string, string> all = new(properties);
        if (run.Arguments.Text(isKey ? "key-schema" : "schema") is { } file)
        {
            all[$"{side}.schema.file"] = file;
        }

        var settings = new SerializerSettings(all, isKey) { Subject = choice.Subject };
        if (choice.Format.IsPlain() || !(settings.HasSchema || settings.IsCustomized || _hasSchemaFile))
        {
            return null;
        }

        // Reading a schema file registers its imports, so the check has a registry in memory.
        string? path = all.GetValueOrDefault($"{side}.schema.file");
        bool isNew = path is not null && settings.Registers;
        bool isOffline = !_isWriting && isNew && !all.ContainsKey($"{side}.refs");
        RemoteSchemas registry = isOffline
            ? new(new RegistryClient(new OfflineRegistry(new SchemaSet(), new RegistryOptions())), run.Time)
            : Registry;
        if (_checkedTexts.TryGetValue(isKey, out string? text))
        {
            all[$"{side}.schema"] = text;
        }

        SchemaType type = TypeOf(path ?? run.Arguments.Text("schema") ?? all.GetValueOrDefault("value.schema.file"));
        bool isOptional = isKey && choice is { Format: PayloadFormat.Auto, Subject: null };
        if (RecordSerializer.Create(run, settings, type, registry, Topic, isOptional) is not { } serializer)
        {
            return null;
        }

        if (isNew && (!_isWriting || IsStreamed))
        {
            serializer.CheckRegistration(Registry);
        }

        if (isNew && serializer.Source.References.Count == 0)
        {
            // The file may be a pipe, which gives its text only once.
            _checkedTexts[isKey] = serializer.Source.Text;
        }

        if (choice.Format == PayloadFormat.Unprefixed && _isWriting)
        {
            // Such records need no id, but readers need the schema.
            serializer.EnsureRegistered();
        }

        return serializer.ToWriterSchema(registers: _isWriting);
    }

    /// <summary>A file with another ending may be a pipe, whose text the serializer could not read again.</summary>
    private SchemaType TypeOf(string? path) => SchemaTypeOption.Read(run.Arguments) ?? Path.GetExtension(path)?.ToLowerInvariant() switch
    {
        null => SchemaType.Avro,
        ".avsc" or ".json" or ".proto" => SchemaTypeRule.Of(path!, () => run.Files.ReadText(path!)),
        _ => throw new UsageException(
            "--schema-type must be avro, json or protobuf, unless the schema's file ends with .avsc, .json or .proto."),
    };
}
