using Compat.Operations.Records;
using Compat.Operations.Sending;
using Compat.Operations.Values;
using Compat.Schemas.Remote;
using Compat.Schemas.Serdes;

namespace Compat.Load.Workloads;

/// <summary>Encodes samples with the schemas of <c>--registry</c>, by the rules of <c>compat send</c>. It is thread-safe.</summary>
internal sealed class SampleEncoder : IDisposable
{
    private readonly Lock _lock = new();
    private readonly RegistryClient _registry;
    private readonly WritePlan _plan;
    private IEnumerable<RecordLine> _unchecked;

    public SampleEncoder(string url, ApplicationSamples samples, StoredSample? stored, Action<string> warn)
    {
        var settings = new RegistrySettings(new Dictionary<string, string> { [RegistrySettings.UrlSetting] = url }, TimeProvider.System);
        _registry = new RegistryClient(settings, TimeProvider.System, CancellationToken.None);
        var target = new InputTarget(samples.Topic, new RemoteSchemas(_registry, TimeProvider.System), stored);
        var options = new WriteOptions(new RecordFileOptions(RecordFormat.Auto)) { Value = new FormatChoice(PayloadFormat.Schema) };
        var warnings = new WriteWarnings(
            (line, text) => warn($"--input, line {line}: {text}"), (option, value) => $"\"{option}\": \"{value}\" in the record");
        _plan = new WritePlan(target, options, warnings, nowMs: 0);
        _unchecked = samples.CopyEach();
    }

    /// <exception cref="LineException">The record does not fit its schema, or there is none.</exception>
    /// <exception cref="RegistryClientException">The registry cannot be asked.</exception>
    public void Encode(RecordLine record)
    {
        lock (_lock)
        {
            _plan.Check(_unchecked);
            _unchecked = [];
            _plan.Prepare(record);
        }
    }

    public void Dispose() => _registry.Dispose();

    private sealed class InputTarget(string topic, RemoteSchemas schemas, StoredSample? stored)
        : WriteTarget(topic, new WritePolicy { EnforcesSchemas = true })
    {
        public override RemoteSchemas Registry => schemas;

        public override TopicFormat Decide(bool isKey, FormatChoice choice) => TopicFormat.Decide(schemas, Topic, isKey, choice, stored);
    }
}
