using Compat.Replication.Metadata;
using Compat.Wire.Messages;

namespace Compat.Replication.Quorum;

/// <summary>Tells from the registrations in the local log how far other nodes have had it. An election needs that before any image exists.</summary>
internal sealed class RegisteredNodes(MetadataLog log)
{
    // The last answer for each node, because an election that cannot be won is repeated every second.
    private readonly Dictionary<int, (long Offset, long LogEndOffset, bool HasReached)> _answers = [];

    /// <summary>Whether a node has had the record at an offset.</summary>
    public bool HasReached(int nodeId, long offset)
    {
        if (!_answers.TryGetValue(nodeId, out var last) || (last.Offset, last.LogEndOffset) != (offset, log.EndOffset))
        {
            last = _answers[nodeId] = (offset, log.EndOffset, IsInLog(nodeId, offset) || IsInSnapshot(nodeId, offset));
        }
        return last.HasReached;
    }

    // A node can crash before it has fetched its own registration. A broker has had it once it is unfenced. A controller registers
    // when it has caught up, so it has had the start of that epoch.
    private static bool Proves(MetadataRecord record, int nodeId, long offset, bool isInLaterEpoch) => record.Message switch
    {
        RegisterControllerRecord controller => controller.ControllerId == nodeId && (isInLaterEpoch || offset == 0),
        RegisterBrokerRecord broker => broker.BrokerId == nodeId && broker.BrokerEpoch >= offset && (!broker.Fenced || offset == 0),
        BrokerRegistrationChangeRecord { Fenced: BrokerRegistration.UnfenceChange } change => change.BrokerId == nodeId && change.BrokerEpoch >= offset,
        _ => false,
    };

    private bool IsInLog(int nodeId, long offset)
    {
        long laterEpoch = log.FindEpochStartFrom(offset);
        return log.ReadBatches(Math.Max(offset, log.StartOffset))
            .Any(batch => MetadataBatchCodec.Decode(batch).Records.Any(record => Proves(record, nodeId, offset, isInLaterEpoch: batch.BaseOffset >= laterEpoch)));
    }

    private bool IsInSnapshot(int nodeId, long offset) => offset < log.StartOffset && log.Snapshots.Latest is { } latest
        && log.Snapshots.Read(latest).Snapshot.Records.Any(record => Proves(record, nodeId, offset, isInLaterEpoch: false));
}
