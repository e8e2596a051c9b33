using System.Text.Json;
using Compat.Brokers.Configuration;
using Compat.Platform.Processes;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Schemas.Remote;

namespace Compat.Testing.Cluster;

/// <summary>
/// Copies the registry's schemas from a replica of <c>_schemas</c>. A look-up in the copy waits for no broker, and still works after
/// a stop, a restore or the disposal. It is thread-safe.
/// </summary>
internal sealed class ClusterSchemas(TestKafka kafka)
{
    private static readonly Outage Unavailable = new();

    private readonly Lock _lock = new();
    private Source? _source;

    private bool HasTopic => kafka.Brokers.Any(broker => broker.Process?.AwakeParts is { Console.HasSchemas: true });

    private bool IsDegraded => kafka.Brokers.Any(broker => broker.Awake is null || broker.IsIsolated || broker.HasOfflineDisk);

    /// <summary>A cache of parsed schemas, for one thread at a time.</summary>
    public static RemoteSchemas Open(IRegistryConnection registry) => new(new RegistryClient(registry), HostMachine.RunningTime);

    /// <summary>The current schemas; null if the registry is not in use. If no replica can be read, every request of the result fails.</summary>
    public IRegistryConnection? Read()
    {
        if (!HasTopic)
        {
            return null;
        }

        Partition? newest = kafka.Brokers.Select(FindReplica).OfType<Partition>()
            .MaxBy(replica => (replica.HighWatermark, replica.IsLeader, replica.Log.LogEndOffset));
        if (newest is null)
        {
            // In a healthy cluster, the topic is new and has no log yet.
            return IsDegraded ? Unavailable : null;
        }

        try
        {
            return Copy(newest);
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            return Unavailable;
        }
    }

    /// <summary>The schemas for a warning; null also while a broker is unavailable, because the copy could then lack some.</summary>
    public RemoteSchemas? OpenForAdvice() => Read() is RegistryCopy copy && !IsDegraded ? Open(copy) : null;

    // A read of a broken disk would take its directory offline before the test's application does.
    private static Partition? FindReplica(KafkaBroker broker) =>
        !broker.Machine.Disk.IsBroken
        && broker.Process?.AwakeParts is { } parts
        && parts.Image.Topics.TryGet(SchemasTopic.Name, out TopicImage? topic)
        && parts.Partitions.TryGet(topic.Id, 0, out Partition? replica)
            ? replica
            : null;

    private RegistryCopy Copy(Partition replica)
    {
        lock (_lock)
        {
            int epoch = replica.LeaderEpoch;
            long end = replica.Log.LogEndOffset;

            // Earlier records keep the old copy if the log has been replaced, or has lost a schema.
            RegistryCopy copy = _source is { } last && last.TryContinue(replica, epoch, end)
                ? last.Copy
                : new RegistryCopy(replica.Log.ReplayBatches(replica.Log.LogStartOffset));
            _source = new Source(replica, epoch, end, copy);
            return copy;
        }
    }

    /// <summary>A copy, and the part of a log that it has.</summary>
    private sealed record Source(Partition Replica, int Epoch, long End, RegistryCopy Copy)
    {
        public bool TryContinue(Partition replica, int epoch, long end) =>
            replica == Replica && epoch == Epoch && (end == End || (end > End && Copy.TryExtend(replica.Log.ReplayBatches(End))));
    }

    private sealed class Outage : IRegistryConnection
    {
        public string Url => "this cluster";

        public JsonDocument Send(string path, byte[]? body = null) =>
            throw new RegistryClientException($"No running broker could read the topic {SchemasTopic.Name}.");
    }
}
