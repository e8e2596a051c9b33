using Compat.Client.Cluster;
using Compat.Operations.Records;
using Compat.Operations.Values;
using Compat.Schemas.Remote;

namespace Compat.Operations.Sending;

/// <summary>
/// What an entry point knows about the topic of a <see cref="WritePlan"/>. Members may block, and are used only if needed.
/// </summary>
/// <param name="topic">The topic.</param>
/// <param name="policy">The entry point's policy.</param>
public abstract class WriteTarget(string topic, WritePolicy policy)
{
    private const int SecondSampleSeconds = 8;

    private StoredSample? _sample;
    private bool _hasSampledAgain;

    /// <summary>The topic.</summary>
    public string Topic => topic;

    /// <summary>What the topic refuses or deletes.</summary>
    public virtual TopicRules Rules => new();

    /// <summary>The registry for the schemas that records and options name.</summary>
    public abstract RemoteSchemas Registry { get; }

    /// <summary>The registry that gives the ids in stored bytes their meaning; null if it is not known.</summary>
    public virtual RemoteSchemas? RegistryOfIds => null;

    /// <summary>The entry point's policy.</summary>
    public WritePolicy Policy => policy;

    /// <summary>Whether the stored records were needed, and came too late.</summary>
    internal bool IsSampleLate => _sample?.State == SampleState.TimedOut;

    /// <summary>The client that looks for the stored keys; null if the entry point places the records itself.</summary>
    public virtual KafkaClient? KeyReader => null;

    /// <summary>Whether the topic was sampled and gave a record.</summary>
    protected bool HasSampledRecords => _sample is { State: SampleState.Read };

    /// <summary>Calls <see cref="TopicFormat.Decide"/> with the registry and the stored records.</summary>
    public abstract TopicFormat Decide(bool isKey, FormatChoice choice);

    /// <summary>A schema that the user gives with the input. It replaces the schema that a record names.</summary>
    public virtual WriterSchema? GivenSchema(RecordLine record, bool isKey) => null;

    /// <summary>A sentence if the values have a schema that this entry point cannot fetch.</summary>
    public virtual string? FindUnreachableSchema() => null;

    /// <summary>Refuses an encoded record that the entry point could not transport.</summary>
    /// <exception cref="LineException">It is too large.</exception>
    public virtual void Check(RecordLine record)
    {
    }

    /// <summary>Ends the checking, during which nothing may be registered.</summary>
    public virtual void BeginWriting()
    {
    }

    /// <summary>Makes the <see cref="Registry"/> ready for a subject that a record names.</summary>
    public virtual void Provide(string subject)
    {
    }

    /// <summary>Notes that the user may not read the topic, so that no read is attempted.</summary>
    protected void DenySample() => _sample = new StoredSample { State = SampleState.Denied };

    /// <summary>Decides with the stored records. A slow topic with a schema gets more time, because they then decide the bytes.</summary>
    protected TopicFormat DecideWithSample(
        Func<StoredSample, TopicFormat> decide, KafkaClient client, TimeProvider time, CancellationToken cancellation)
    {
        _sample ??= StoredSample.ReadAsync(client, topic, time, cancellation).GetAwaiter().GetResult();
        TopicFormat format = decide(_sample);
        if (_sample.State != SampleState.TimedOut || !format.HasPrefix || _hasSampledAgain)
        {
            return format;
        }

        _hasSampledAgain = true;
        var limit = TimeSpan.FromSeconds(SecondSampleSeconds);
        _sample = StoredSample.ReadAsync(client, topic, limit, time, cancellation).GetAwaiter().GetResult();
        return decide(_sample);
    }
}
