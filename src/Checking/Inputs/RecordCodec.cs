using System.Text;
using Compat.Checking.Setup;
using Compat.Operations.Records;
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
    private readonly string _inputTopic;
    private readonly PayloadFormat _valueFormat;
    private readonly RegistryClient _registry;
    private readonly RemoteSchemas _schemas;
    private readonly RecordEncoder _encoder;

    // The limit for the application's topics bounds it.
    private readonly Dictionary<string, PayloadDecoder[]> _decoders = [];
    private TopicFormat? _keys;
    private TopicFormat? _values;

    public RecordCodec(string registryUrl, string inputTopic, PayloadFormat valueFormat, CancellationToken cancellation)
    {
        var settings =
            new RegistrySettings(new Dictionary<string, string> { [RegistrySettings.UrlSetting] = registryUrl }, HostMachine.Time);
        _inputTopic = inputTopic;
        _registry = new RegistryClient(settings, HostMachine.Time, cancellation);
        _valueFormat = valueFormat;
        _schemas = new RemoteSchemas(_registry, HostMachine.Time);
        _encoder = new RecordEncoder(_schemas, inputTopic);
    }

    public InputIds Ids { get; } = new(HostMachine.CreateRandom());

    public RecordLine Encode(RecordLine record)
    {
        try
        {
            lock (_lock)
            {
                ApplyTopicFormats(record);
                _encoder.Encode(record);
                return record;
            }
        }
        catch (Exception e) when (e is LineException or SchemaException)
        {
            string reason = (e as LineException)?.Reason ?? e.Message;
            throw new CheckException($"--input, line {record.Line}: {reason} Each scenario has a new registry; --from or --reset fills it.");
        }
    }

    /// <exception cref="RegistryClientException">The registry cannot be asked, so the ids are unknown.</exception>
    public HashSet<int> FindInputs(in Record record, string topic)
    {
        var text = new StringBuilder();
        text.AppendLine(Encoding.UTF8.GetString(record.Key));
        text.AppendLine(Encoding.UTF8.GetString(record.Value));
        foreach (RecordHeaderView header in record.Headers)
        {
            text.AppendLine(Encoding.UTF8.GetString(header.Value));
        }

        lock (_lock)
        {
            foreach (PayloadDecoder decoder in DecodersOf(topic))
            {
                decoder.Decode(record);
                if (decoder.Kind != PayloadKind.Stored)
                {
                    text.AppendLine(Encoding.UTF8.GetString(decoder.Text));
                }
            }
        }

        return Ids.FindIn(text.ToString());
    }

    public void Dispose() => _registry.Dispose();

    // As in seed data, a plain event gets its topic's schema if there is one. A whole record gets it only on request.
    private void ApplyTopicFormats(RecordLine record)
    {
        if (record.IsEvent)
        {
            _keys ??= TopicFormat.Decide(_schemas, _inputTopic, isKey: true);
            _keys.ApplyTo(record.Key);
        }

        LinePart value = record.Value;
        if (value.Format == PayloadFormat.Auto)
        {
            value.Format = _valueFormat;
        }

        if (value is { Subject: null, SchemaId: null } && (record.IsEvent || value.Format.NeedsSchema()))
        {
            _values ??= TopicFormat.Decide(_schemas, _inputTopic, isKey: false, new FormatChoice(value.Format));
            _values.ApplyTo(value);
        }
    }

    private PayloadDecoder[] DecodersOf(string topic)
    {
        if (_decoders.TryGetValue(topic, out PayloadDecoder[]? known))
        {
            return known;
        }

        _decoders[topic] =
        [
            new(_schemas, topic, isKey: true, PayloadFormat.Auto) { TrustsSchemaIds = true },
            new(_schemas, topic, isKey: false, PayloadFormat.Auto) { TrustsSchemaIds = true },

            // Retry and dead-letter topics hold inputs, which may have no schema id.
            new(_schemas, _inputTopic, isKey: false, PayloadFormat.Auto),
        ];
        return _decoders[topic];
    }
}
