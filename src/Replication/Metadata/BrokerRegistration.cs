using System.Collections.Immutable;
using Compat.Client.Peers;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Replication.Metadata;

/// <summary>A broker that the cluster knows. Immutable.</summary>
public sealed record BrokerRegistration
{
    /// <summary>The broker's node id.</summary>
    public required int Id { get; init; }

    /// <summary>The offset of the registration in the metadata log; a restarted broker gets a higher one.</summary>
    public required long Epoch { get; init; }

    /// <summary>A random id of the broker's process.</summary>
    public required Uuid IncarnationId { get; init; }

    /// <summary>Its advertised listeners.</summary>
    public required ImmutableArray<BrokerEndpoint> Endpoints { get; init; }

    /// <summary>The features that it supports.</summary>
    public required SortedMap<string, VersionRange> Features { get; init; }

    /// <summary>The rack it is in, or null.</summary>
    public string? Rack { get; init; }

    /// <summary>True until it has caught up, and again when its heartbeats stop. A fenced broker leads nothing.</summary>
    public bool Fenced { get; init; } = true;

    /// <summary>True while it hands over its leaderships before it stops.</summary>
    public bool InControlledShutdown { get; init; }

    /// <summary>The ids of its online log directories.</summary>
    public ImmutableArray<Uuid> Directories { get; init; } = [];

    /// <summary>The ids of the log directories that take no new partitions; null if the broker did not report them.</summary>
    public ImmutableArray<Uuid>? CordonedDirectories { get; init; }

    /// <summary>Whether the previous process ended uncleanly, and its replicas of flushed topics have stayed eligible to lead.</summary>
    public bool FollowsCrash { get; init; }

    /// <summary>min.insync.replicas of its startup settings; 0 if it is not set.</summary>
    internal int MinInsyncReplicas { get; init; }

    /// <summary>True if the broker may lead partitions and be given new ones.</summary>
    public bool IsActive => !Fenced && !InControlledShutdown;

    /// <summary>True if not all of its log directories are closed to new replicas.</summary>
    public bool TakesReplicas =>
        CordonedDirectories is not { } cordoned || Directories.IsEmpty || Directories.Any(directory => !cordoned.Contains(directory));

    /// <summary>The endpoint under a listener name, or null.</summary>
    public BrokerEndpoint? Endpoint(string listenerName) => BrokerEndpoint.Find(Endpoints, listenerName);

    /// <summary>Reads a registration's record.</summary>
    public static BrokerRegistration From(RegisterBrokerRecord record) => new()
    {
        Id = record.BrokerId,
        Epoch = record.BrokerEpoch,
        IncarnationId = record.IncarnationId,
        Endpoints =
        [
            .. record.EndPoints.Select(e => new BrokerEndpoint(e.Name, e.Host, e.Port, e.SecurityProtocol)),
        ],
        Features = record.Features.ToSortedMap(
            feature => feature.Name,
            feature => new VersionRange(feature.MinSupportedVersion, feature.MaxSupportedVersion)),
        Rack = record.Rack,
        Fenced = record.Fenced,
        InControlledShutdown = record.InControlledShutdown,
        Directories = [.. record.LogDirs],
        FollowsCrash = record.FollowsCrash,
        MinInsyncReplicas = record.MinInsyncReplicas,
        CordonedDirectories = record.CordonedLogDirs is { } cordoned ? [.. cordoned] : null,
    };

    /// <summary>
    /// The registration after a change. A controlled shutdown ends only with the next registration, so it is never cleared.
    /// </summary>
    public BrokerRegistration Apply(BrokerRegistrationChangeRecord change) => this with
    {
        Fenced = change.Fenced switch { FenceChange => true, UnfenceChange => false, _ => Fenced },
        InControlledShutdown = InControlledShutdown || change.InControlledShutdown == 1,
        Directories = change.LogDirs.Count == 0 ? Directories : [.. change.LogDirs],
        CordonedDirectories = change.CordonedLogDirs is { } cordoned ? [.. cordoned] : CordonedDirectories,
    };

    /// <summary>In <see cref="BrokerRegistrationChangeRecord"/>: the broker becomes fenced.</summary>
    public const sbyte FenceChange = 1;

    /// <summary>In <see cref="BrokerRegistrationChangeRecord"/>: the broker becomes unfenced.</summary>
    public const sbyte UnfenceChange = -1;

    /// <summary>The record that recreates this registration.</summary>
    public MetadataRecord ToRecord(MetadataVersion metadataVersion)
    {
        short version = metadataVersion.RegisterBrokerRecordVersion;
        var record = new RegisterBrokerRecord
        {
            BrokerId = Id,
            BrokerEpoch = Epoch,
            IncarnationId = IncarnationId,
            Rack = Rack,
            Fenced = Fenced,
            InControlledShutdown = InControlledShutdown,
            FollowsCrash = FollowsCrash,
            MinInsyncReplicas = MinInsyncReplicas,
            EndPoints = [.. Endpoints.Select(ToRecordEndpoint)],
            Features = [.. Features.Select(feature => new RegisterBrokerRecord.BrokerFeature
            {
                Name = feature.Key,
                MinSupportedVersion = feature.Value.Min,
                MaxSupportedVersion = feature.Value.Max,
            })],
        };
        if (version >= 3)
        {
            record.LogDirs = [.. Directories];
        }
        if (version >= 4)
        {
            record.CordonedLogDirs = CordonedDirectories is { } cordoned ? [.. cordoned] : null;
        }
        return new MetadataRecord(record, version);
    }

    private static RegisterBrokerRecord.BrokerEndpoint ToRecordEndpoint(BrokerEndpoint endpoint) => new()
    {
        Name = endpoint.ListenerName,
        Host = endpoint.Host,
        Port = (ushort)endpoint.Port,
        SecurityProtocol = endpoint.SecurityProtocol,
    };
}
