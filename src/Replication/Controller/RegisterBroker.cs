using Compat.Client.Peers;
using Compat.Log.Checkpoints;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Replication.Controller;

/// <summary>
/// Decides BrokerRegistration (KIP-631). A new process gets a new broker epoch, which is the offset of its registration, and starts fenced. The previous process's
/// partitions get other leaders, or none until the broker has caught up. The same process may register again to update its data.
/// </summary>
internal sealed class RegisterBroker(ControllerTurn turn, BrokerRegistrationRequest request)
{
    private readonly BrokerRegistration? _existing = turn.Image.Cluster.Brokers.GetValueOrDefault(request.BrokerId);

    /// <param name="turn">The turn.</param>
    /// <param name="request">The request.</param>
    /// <param name="version">Its version. From version 3 on, it reports whether the previous shutdown was clean.</param>
    public static Decision<BrokerRegistrationResponse> Decide(ControllerTurn turn, BrokerRegistrationRequest request, short version)
    {
        var abandoned = AbandonedFeatures.Of(turn, request);
        var decision = new RegisterBroker(turn.After(abandoned.Records), request);
        ErrorCode error = decision.Check();
        if (error != ErrorCode.None)
        {
            // A broker exits after UNSUPPORTED_VERSION, but retries after this error.
            error = error == ErrorCode.UnsupportedVersion && abandoned.IsRetriable ? ErrorCode.FeatureUpdateFailed : error;
            return Decision<BrokerRegistrationResponse>.Unchanged(new BrokerRegistrationResponse { ErrorCode = error });
        }
        Decision<BrokerRegistrationResponse> registered = decision.Register(version);
        return abandoned.Names.Length == 0 ? registered : registered with
        {
            Records = [.. abandoned.Records, .. registered.Records],
            Notice = abandoned.Describe(request.BrokerId),
        };
    }

    private ErrorCode Check() =>
        request.ClusterId != turn.Options.ClusterId ? ErrorCode.InconsistentClusterId
        : IsAnotherAlive() ? ErrorCode.DuplicateBrokerRegistration
        : request.IsMigratingZkBroker ? ErrorCode.BrokerIdNotRegistered
        : turn.MetadataVersion.HasDirectories && !AreDirectoriesValid() ? ErrorCode.InvalidRegistration
        : !request.Features.Any(feature => feature.Name == MetadataVersion.FeatureName) ? ErrorCode.InvalidRegistration
        : !AreFeaturesSupported() ? ErrorCode.UnsupportedVersion
        : ErrorCode.None;

    /// <summary>
    /// After its election a controller only assumes that the brokers are alive. A process that has one of the previous process's log directories also holds its lock, so
    /// the previous process has ended.
    /// </summary>
    private bool IsAnotherAlive()
    {
        if (_existing is null || _existing.IncarnationId == request.IncarnationId)
        {
            return false;
        }
        return turn.Sessions.Of(_existing.Id, _existing.Epoch) is { } session
            && turn.Now <= session.LastContact + turn.Options.SessionTimeout
            && !(session.IsAssumedAlive && _existing.Directories.Any(request.LogDirs.Contains));
    }

    private bool AreDirectoriesValid() =>
        request.LogDirs.Count > 0
        && !request.LogDirs.Any(DirectoryIds.IsReserved)
        && request.LogDirs.Distinct().Count() == request.LogDirs.Count
        && !turn.Image.Cluster.Brokers.Values.Any(other =>
            other.Id != request.BrokerId && other.Directories.Any(request.LogDirs.Contains));

    /// <summary>The broker must support the level of every enabled feature, and must not require a disabled one.</summary>
    private bool AreFeaturesSupported()
    {
        FeaturesImage finalized = turn.Image.Features;
        short LevelOf(string feature) => feature switch
        {
            FeatureCatalog.KRaftVersion => turn.KRaftVersion,
            MetadataVersion.FeatureName => finalized.EffectiveMetadataVersion.Level,
            _ => finalized.LevelOf(feature),
        };

        return request.Features.All(feature =>
                new VersionRange(feature.MinSupportedVersion, feature.MaxSupportedVersion).Contains(LevelOf(feature.Name)))
            && finalized.Finalized.Keys.All(name => request.Features.Any(feature => feature.Name == name));
    }

    private Decision<BrokerRegistrationResponse> Register(short version)
    {
        bool isSameProcess = _existing?.IncarnationId == request.IncarnationId;
        var records = new List<MetadataRecord>();
        bool isClean = version >= 3 && _existing?.Epoch == request.PreviousBrokerEpoch;
        // Another epoch belongs to an older copy of the directories, or another process has run since.
        bool knowsFlushes = !isClean && _existing?.Epoch == request.FlushedBrokerEpoch;
        if (!isSameProcess)
        {
            FlushedTopics flushed = knowsFlushes ? new(request.HasFlushedUnlisted, request.ListedTopics.ToHashSet()) : FlushedTopics.None;
            records.AddRange(BrokerChanges.EndIncarnation(turn, request.BrokerId, isClean, flushed));
        }
        // The registration comes last: if the records are split and the rest is lost, the broker registers again.
        long epoch = isSameProcess ? _existing!.Epoch : turn.NextOffset + records.Count;
        records.Add(Describe(epoch, isSameProcess ? _existing : null, knowsFlushes).ToRecord(turn.MetadataVersion));
        return new Decision<BrokerRegistrationResponse>(records, new BrokerRegistrationResponse { BrokerEpoch = epoch })
        {
            MayBeSplit = true,
            Sessions = isSameProcess ? null : _ => turn.Sessions.Without(request.BrokerId),
        };
    }

    private BrokerRegistration Describe(long epoch, BrokerRegistration? amended, bool followsCrash) => new()
    {
        Id = request.BrokerId,
        Epoch = epoch,
        IncarnationId = request.IncarnationId,
        Endpoints =
        [
            .. request.Listeners.Select(listener =>
                new BrokerEndpoint(listener.Name, listener.Host, listener.Port, (short)listener.SecurityProtocol)),
        ],
        Features = request.Features.ToSortedMap(
            feature => feature.Name,
            feature => new VersionRange(feature.MinSupportedVersion, feature.MaxSupportedVersion)),
        Rack = request.Rack,
        MinInsyncReplicas = request.MinInsyncReplicas,
        Fenced = amended?.Fenced ?? true,
        InControlledShutdown = amended?.InControlledShutdown ?? false,
        Directories = [.. request.LogDirs],
        FollowsCrash = amended?.FollowsCrash ?? followsCrash,
    };
}
