using Compat.Checking.Setup;
using Compat.Operations.Findings;
using Compat.Operations.Records;
using Compat.Operations.Repeating;
using Compat.Operations.Sending;
using Compat.Operations.Values;
using Compat.Platform.Processes;
using Compat.Schemas.Formats;
using Compat.Schemas.Remote;
using Compat.Schemas.Serdes;
using Compat.Wire.Records;

namespace Compat.Checking.Inputs;

/// <summary>
/// Encodes inputs, and finds their ids in other records, with the cluster's registry. It is thread-safe, and lookups block.
/// </summary>
internal sealed class RecordCodec : IDisposable
{
    private readonly Lock _lock = new();
    private readonly RegistryClient _registry;
    private readonly RemoteSchemas _schemas;
    private readonly WritePlan _plan;
    private readonly OutputText _text;
    private IEnumerable<RecordLine> _unchecked;

    public RecordCodec(
        IRegistryConnection registry, Samples samples, PayloadFormat valueFormat, AllowedFindings allowed, Action<string> warn)
    {
        _registry = new RegistryClient(registry);
        _schemas = new RemoteSchemas(_registry, HostMachine.Time);
        ValueSubject = WireFormat.SubjectOf(samples.Topic, isKey: false);
        var value = new FormatChoice(valueFormat, Message: samples.ValueMessage);
        var options = new WriteOptions(new RecordFileOptions(RecordFormat.Auto)) { Value = value };
        var warnings = new WriteWarnings((line, text) => warn($"--input, line {line}: {text}"), Spell) { Allowed = allowed };
        _plan = new WritePlan(new InputTarget(samples.Topic, _schemas), options, warnings, nowMs: 0);
        _unchecked = CopySamples();
        _text = new OutputText(_schemas, samples.Topic, valueFormat);

        IEnumerable<RecordLine> CopySamples() =>
            Enumerable.Range(0, samples.Count).Select(sample => samples.Copy(sample, Placeholders.Create(HostMachine.CreateRandom())));
    }

    public InputIds Ids { get; } = new(HostMachine.CreateRandom());

    private string ValueSubject { get; }

    public RecordLine Encode(RecordLine record)
    {
        try
        {
            lock (_lock)
            {
                // A scenario's registry has its schemas only now.
                _plan.Check(_unchecked);
                _unchecked = [];
                _plan.Prepare(record);
                return record;
            }
        }
        catch (LineException e)
        {
            throw new CheckException($"--input, line {e.Line}: {e.Reason} {(e.Finding is null ? EncodingAdvice(record) : "")}".TrimEnd());
        }
    }

    /// <exception cref="RegistryClientException">The registry cannot be asked, so the ids are unknown.</exception>
    public HashSet<int> FindInputs(in Record record, string topic)
    {
        string text;
        lock (_lock)
        {
            text = _text.Of(record, topic);
        }

        return Ids.FindIn(text);
    }

    /// <summary>A record's value, decoded if it has a schema.</summary>
    public string ValueOf(in Record record, string topic)
    {
        lock (_lock)
        {
            return _text.ValueOf(record, topic);
        }
    }

    public void Dispose() => _registry.Dispose();

    private string EncodingAdvice(RecordLine record)
    {
        lock (_lock)
        {
            return _schemas.TryFindLatest(record.Value.Subject ?? ValueSubject, out _) is { Type: SchemaType.Protobuf }
                ? "If the schema has several messages, name one with --value-message, or with \"valueMessage\" in the record."
                : "Each scenario has a new registry; --from or --reset fills it.";
        }
    }

    private string Spell(string option, string value) => option switch
    {
        "valueFormat" when value == PayloadFormat.Schema.Name() =>
            $"--value-format {value}, or \"valueSubject\": \"{ValueSubject}\" in the record",
        "valueFormat" => $"--value-format {value}",
        AllowedFindings.OptionName => $"--{option} {value}",
        RecordFileOptions.RenameName => "only the schema's fields as columns",
        _ => $"\"{option}\": \"{value}\" in the record",
    };

    private sealed class InputTarget(string topic, RemoteSchemas schemas)
        : WriteTarget(topic, new WritePolicy { EnforcesSchemas = true, Ids = IdOrigin.Test })
    {
        public override RemoteSchemas Registry => schemas;

        public override TopicFormat Decide(bool isKey, FormatChoice choice) => TopicFormat.Decide(schemas, Topic, isKey, choice);
    }
}
