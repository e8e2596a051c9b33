using Compat.Client.Cluster;
using Compat.Operations.Records;
using Compat.Operations.Values;
using Compat.Schemas.Remote;

namespace Compat.Operations.Sending;

/// <summary>
/// What an entry point knows about the topic of a <see cref="WritePlan"/>. Members may block, and are used only if needed.
/// </summary>
/// <param name="topic">The topic.</param>
public abstract class WriteTarget(string topic)
{
    private const int SecondSampleSeconds = 8;

    private StoredSample? _sample;
    private bool _hasSampledAgain;

    /// <summary>The topic.</summary>
    public string Topic => topic;

    /// <summary>What the topic refuses or deletes.</summary>
    public abstract TopicRules Rules { get; }

    /// <summary>The registry for the schemas that records and options name.</summary>
    public abstract RemoteSchemas Registry { get; }

    /// <summary>The registry that gives the ids in stored bytes their meaning; null if it is not known.</summary>
    public abstract RemoteSchemas? RegistryOfIds { get; }

    /// <summary>Whether the registry is being filled, so that every schema id in the input belongs to another one.</summary>
    public virtual bool IsNewRegistry => false;

    /// <summary>Whether the input is a record of the same cluster, so that its schema ids belong to this registry.</summary>
    public bool IsCopy { get; init; }

    /// <summary>
    /// Whether the user has asked for the topic's schemas. Otherwise an event that does not fit is sent as it is written.
    /// </summary>
    public virtual bool EnforcesSchemas => false;

    /// <summary>The error for an event whose topic has no value schema; null if it needs none.</summary>
    public virtual string? MissingSchemaError => null;

    internal bool IsSampleOverdue => _sample is { IsOverdue: true };

    /// <summary>Whether the topic was sampled and gave no record.</summary>
    protected bool IsSampleEmpty => _sample is { IsEmpty: true };

    /// <summary>Calls <see cref="TopicFormat.Decide"/> with the registry and the stored records.</summary>
    public abstract TopicFormat Decide(bool isKey, FormatChoice choice);

    /// <summary>A schema that the user gives with the input. It replaces the schema that a record names.</summary>
    public virtual WriterSchema? GivenSchema(RecordLine record, bool isKey) => null;

    /// <summary>Whether the topic will get a schema that is not registered yet.</summary>
    public virtual bool HasSchemaFile(bool isKey) => false;

    /// <summary>A warning if the values seem to have a schema that this entry point cannot fetch.</summary>
    public virtual string? WarnOfUnknownRegistry() => null;

    /// <summary>Makes the <see cref="Registry"/> ready for a subject that a record names.</summary>
    public virtual void Provide(string subject)
    {
    }

    /// <summary>Decides with the stored records. A slow topic with a schema gets more time, because they then decide the bytes.</summary>
    protected TopicFormat DecideWithSample(
        Func<StoredSample, TopicFormat> decide, KafkaClient client, TimeProvider time, CancellationToken cancellation)
    {
        _sample ??= StoredSample.ReadAsync(client, topic, time, cancellation).GetAwaiter().GetResult();
        TopicFormat format = decide(_sample);
        if (!IsSampleOverdue || !format.HasPrefix || _hasSampledAgain)
        {
            return format;
        }

        _hasSampledAgain = true;
        var limit = TimeSpan.FromSeconds(SecondSampleSeconds);
        _sample = StoredSample.ReadAsync(client, topic, limit, time, cancellation).GetAwaiter().GetResult();
        return decide(_sample);
    }
}
