using System.Text;
using Compat.Checking.Setup;
using Compat.Operations.Records;
using Compat.Operations.Sending;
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
    private readonly Dictionary<string, bool> _hasSubject = [];
    private readonly RegistryClient _registry;
    private readonly RecordEncoder _encoder;
    private readonly RecordDecoder[] _decoders;

    public RecordCodec(string registryUrl, string inputTopic, CancellationToken cancellation)
    {
        var settings =
            new RegistrySettings(new Dictionary<string, string> { [RegistrySettings.UrlSetting] = registryUrl }, HostMachine.Time);
        _inputTopic = inputTopic;
        _registry = new RegistryClient(settings, HostMachine.Time, cancellation);
        var schemas = new RemoteSchemas(_registry, HostMachine.Time);
        _encoder = new RecordEncoder(schemas, inputTopic);
        _decoders = [new(schemas, isKey: true), new(schemas, isKey: false)];
    }

    public InputIds Ids { get; } = new(HostMachine.CreateRandom());

    public RecordLine Encode(RecordLine record)
    {
        try
        {
            lock (_lock)
            {
                if (record.IsEvent)
                {
                    record.Key.Subject ??= FindTopicSubject(isKey: true);
                    record.Value.Subject ??= FindTopicSubject(isKey: false);
                }

                _encoder.Encode(record);
                return record;
            }
        }
        catch (LineException e)
        {
            throw new CheckException($"--input, line {e.Line}: {e.Reason} Each scenario has a new registry; --from or --reset fills it.");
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

        foreach (RecordDecoder decoder in _decoders)
        {
            text.AppendLine(Decode(decoder, record, topic));
        }

        return Ids.FindIn(text.ToString());
    }

    public void Dispose() => _registry.Dispose();

    // As in seed data, a plain event gets its topic's schema if there is one.
    private string? FindTopicSubject(bool isKey)
    {
        string subject = WireFormat.SubjectOf(_inputTopic, isKey);
        if (!_hasSubject.TryGetValue(subject, out bool exists))
        {
            exists = IsRegistered(subject);
            _hasSubject[subject] = exists;
        }

        return exists ? subject : null;
    }

    private bool IsRegistered(string subject)
    {
        try
        {
            _registry.Get(subject, RegistryClient.Latest);
            return true;
        }
        catch (RegistryClientException e) when (e.IsNotFound)
        {
            return false;
        }
    }

    private string? Decode(RecordDecoder decoder, in Record record, string topic)
    {
        try
        {
            lock (_lock)
            {
                return decoder.TryDecode(record, topic) ? Encoding.UTF8.GetString(decoder.Json) : null;
            }
        }
        catch (SchemaException)
        {
            // Other binary formats may also begin with a zero.
            return null;
        }
    }
}
