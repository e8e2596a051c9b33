using System.Collections.Immutable;
using Compat.Coordination.Groups.Common;
using Compat.Coordination.Groups.Records;
using Compat.Coordination.Runtime;
using Compat.Coordination.Shares;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;

namespace Compat.Coordination.Groups.Share;

/// <summary>
/// The partitions for which share coordinators keep the progress of a group: those for which it was begun, is being begun, and is being forgotten. It is
/// logged apart from the group, and outlives it until everything is forgotten.
/// </summary>
internal sealed partial class ShareProgress(string groupId, GroupEnvironment environment)
{
    // A group is made in epoch 1, and the first members have it in 2.
    private const int FirstAssignedEpoch = 2;

    private PartitionSet<Uuid> _starting = PartitionSet<Uuid>.Empty;
    private ImmutableHashSet<Uuid> _forgotten = [];

    /// <summary>The partitions for which there is progress.</summary>
    public PartitionSet<Uuid> Started { get; private set; } = PartitionSet<Uuid>.Empty;

    /// <summary>Whether progress of a group before is still being forgotten. Until then no new group begins.</summary>
    public bool IsForgetting => !_forgotten.IsEmpty;

    /// <summary>Whether nothing is logged.</summary>
    public bool IsEmpty => _starting.IsEmpty && Started.IsEmpty && _forgotten.IsEmpty;

    private TopicsImage Topics => environment.Metadata.Image.Topics;

    /// <summary>Takes over a record.</summary>
    public void Apply(ShareGroupStatePartitionMetadataValue? value)
    {
        _starting = SetOf(value?.InitializingTopics);
        Started = SetOf(value?.InitializedTopics);
        _forgotten = [.. (value?.DeletingTopics ?? []).Select(topic => topic.TopicId)];
    }

    /// <summary>Resumes what a coordinator before has begun, and finds out whether share coordinators still have what they had.</summary>
    public void ResumeAfterLoad(int epoch, Turn turn)
    {
        if (!Started.IsEmpty)
        {
            turn.AfterCommit(new RestoreWork(this, epoch, Started));
        }

        if (!_starting.IsEmpty)
        {
            turn.AfterCommit(new StartWork(this, epoch, _starting, _starting.Where((topicId, partition) => IsAdded(Started[topicId], partition, epoch))));
        }

        if (!_forgotten.IsEmpty)
        {
            turn.AfterCommit(new ForgetWork(this, _forgotten, PartitionsOf(_forgotten)));
        }
    }

    /// <summary>
    /// Begins the progress in partitions that the group has not read before. Partitions that are younger than the group's subscription are read from their
    /// beginning, whatever the group's settings say: members hear of them a little later than producers.
    /// </summary>
    /// <param name="partitions">All that the group reads.</param>
    /// <param name="isNewTopic">Whether a topic was created after members have subscribed to it.</param>
    /// <param name="epoch">The group's epoch.</param>
    /// <param name="turn">The turn.</param>
    public void Start(PartitionSet<Uuid> partitions, Func<Uuid, bool> isNewTopic, int epoch, Turn turn)
    {
        PartitionSet<Uuid> known = Started.Union(_starting);
        PartitionSet<Uuid> added = partitions.Except(known);
        if (!added.IsEmpty && TryLog(_starting.Union(added), Started, _forgotten, turn))
        {
            PartitionSet<Uuid> young = added.Where((topicId, partition) => isNewTopic(topicId) || IsAdded(known[topicId], partition, epoch));
            turn.AfterCommit(new StartWork(this, epoch, added, young));
        }
    }

    /// <summary>Notes that progress was begun, wherever.</summary>
    public void NoteStarted(PartitionSet<Uuid> partitions, Turn turn) => TryLog(_starting.Except(partitions), Started.Union(partitions), _forgotten, turn);

    /// <summary>Forgets the progress in some topics.</summary>
    public void Forget(IReadOnlyCollection<Uuid> topicIds, Turn turn)
    {
        PartitionSet<Uuid> forgotten = Started.Union(_starting).Where((topicId, _) => topicIds.Contains(topicId));
        if (!forgotten.IsEmpty && TryLog(_starting.Except(forgotten), Started.Except(forgotten), _forgotten.Union(topicIds), turn))
        {
            turn.AfterCommit(new ForgetWork(this, topicIds, forgotten));
        }
    }

    /// <summary>Forgets everything: the group is deleted.</summary>
    public void Forget(Turn turn) => Forget([.. Started.Union(_starting).Select(topic => topic.Key)], turn);

    /// <summary>Whether a partition was added to a topic that members have read. An administrator may have chosen some partitions for a group without members.</summary>
    private static bool IsAdded(ImmutableArray<int> known, int partition, int epoch) => epoch > FirstAssignedEpoch && !known.IsEmpty && partition > known[^1];

    private static PartitionSet<Uuid> SetOf(List<ShareGroupStatePartitionMetadataValue.TopicPartitionsInfo>? topics) =>
        PartitionSet<Uuid>.From(topics ?? [], topic => (topic.TopicId, topic.Partitions));

    /// <summary>All partitions of some topics: the record does not say for which of them there was progress.</summary>
    private PartitionSet<Uuid> PartitionsOf(IEnumerable<Uuid> topicIds) => PartitionSet<Uuid>.From(topicIds, AllOf);

    private (Uuid TopicId, IEnumerable<int> Partitions) AllOf(Uuid topicId) =>
        (topicId, Enumerable.Range(0, Topics.TryGet(topicId, out TopicImage? topic) ? topic.Partitions.Length : 0));

    private bool TryLog(PartitionSet<Uuid> starting, PartitionSet<Uuid> started, ImmutableHashSet<Uuid> forgotten, Turn turn)
    {
        // What is kept for a deleted topic its coordinator forgets by itself.
        starting = starting.Where((topicId, _) => Exists(topicId));
        started = started.Where((topicId, _) => Exists(topicId));
        ShareGroupStatePartitionMetadataValue? value = starting.IsEmpty && started.IsEmpty && forgotten.IsEmpty ? null : new()
        {
            InitializingTopics = starting.ToList(ToWire),
            InitializedTopics = started.ToList(ToWire),
            DeletingTopics = [.. forgotten.Select(id => new ShareGroupStatePartitionMetadataValue.TopicInfo { TopicId = id, TopicName = NameOf(id) })],
        };
        return turn.TryAppend(new GroupRecord(GroupRecordKind.ShareGroupStatePartitionMetadata, groupId, null, value));
    }

    private ShareGroupStatePartitionMetadataValue.TopicPartitionsInfo ToWire(Uuid topicId, List<int> partitions) =>
        new() { TopicId = topicId, TopicName = NameOf(topicId), Partitions = partitions };

    private bool Exists(Uuid topicId) => Topics.TryGet(topicId, out _);

    private string NameOf(Uuid topicId) => Topics.TryGet(topicId, out TopicImage? topic) ? topic.Name : "";

    private List<SharePartitionId> IdsOf(PartitionSet<Uuid> partitions) => [.. partitions.Pairs.Select(pair => new SharePartitionId(groupId, pair.Key, pair.Partition))];

    /// <summary>Has share coordinators begin the progress in partitions.</summary>
    /// <param name="progress">The group's progress.</param>
    /// <param name="epoch">The group's epoch.</param>
    /// <param name="partitions">The partitions.</param>
    /// <param name="young">Those of them that are read from their beginning. In the others the group begins where its settings say.</param>
    private sealed class StartWork(ShareProgress progress, int epoch, PartitionSet<Uuid> partitions, PartitionSet<Uuid> young) : PostCommitWork
    {
        public override string Name => "begin the progress of a share group";

        public override async Task RunAsync(CancellationToken stopped)
        {
            List<SharePartitionId> ids = progress.IdsOf(partitions);
            ShareStateAnswer[] answers = await Task.WhenAll(ids.Select(StartAsync)).WaitAsync(stopped).ConfigureAwait(false);

            // A later epoch means that there is progress already. The coordinator may not have heard yet of a topic that is new, but one that was deleted is unknown
            // here as well.
            if (ids.Zip(answers).FirstOrDefault(each => each.Second.ErrorCode is not (ErrorCode.None or ErrorCode.FencedStateEpoch) && progress.Exists(each.First.TopicId))
                is { Second: { } failed })
            {
                throw new IOException($"A share coordinator answered {failed.ErrorCode}.");
            }
        }

        public override void Finish(Turn turn)
        {
            // What was forgotten in the meantime has no progress, and the group that comes next begins it again.
            PartitionSet<Uuid> begun = partitions.Intersect(progress._starting);
            if (!begun.IsEmpty)
            {
                progress.NoteStarted(begun, turn);
            }
        }

        private async Task<ShareStateAnswer> StartAsync(SharePartitionId id)
        {
            if (!young.Contains(id.TopicId, id.Partition))
            {
                return await progress.States.StartAsync(new ShareStateStart(id, epoch, ShareState.NoStartOffset)).ConfigureAwait(false);
            }

            // An offset that is named is gone back to. When this is done again, the group may have read on.
            ShareStateAnswer known = await progress.States.SummarizeAsync(id).ConfigureAwait(false);
            return known.ErrorCode != ErrorCode.None || known.StartOffset != ShareState.NoStartOffset
                ? known
                : await progress.States.StartAsync(new ShareStateStart(id, epoch, StartOffset: 0)).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Begins progress again that share coordinators have lost, with a disk or by a loss of power. Members would wait for it for ever. The group goes on where its
    /// settings have one begin.
    /// </summary>
    private sealed class RestoreWork(ShareProgress progress, int epoch, PartitionSet<Uuid> partitions) : PostCommitWork
    {
        public override string Name => "look for the progress of a share group";

        public override async Task RunAsync(CancellationToken stopped)
        {
            foreach (SharePartitionId id in progress.IdsOf(partitions))
            {
                ShareStateAnswer state = await progress.States.SummarizeAsync(id).WaitAsync(stopped).ConfigureAwait(false);
                if (state is { ErrorCode: ErrorCode.None, StateEpoch: 0, StartOffset: ShareState.NoStartOffset } && progress.Exists(id.TopicId))
                {
                    LogProgressLost(progress.Logger, id.GroupId, id);
                    state = await progress.States.StartAsync(new ShareStateStart(id, epoch, ShareState.NoStartOffset)).WaitAsync(stopped).ConfigureAwait(false);
                }

                if (state.ErrorCode is not (ErrorCode.None or ErrorCode.FencedStateEpoch) && progress.Exists(id.TopicId))
                {
                    throw new IOException($"A share coordinator answered {state.ErrorCode}.");
                }
            }
        }
    }

    /// <summary>Has share coordinators forget the progress in partitions.</summary>
    private sealed class ForgetWork(ShareProgress progress, IReadOnlyCollection<Uuid> topicIds, PartitionSet<Uuid> partitions) : PostCommitWork
    {
        public override string Name => "forget the progress of a share group";

        public override async Task RunAsync(CancellationToken stopped)
        {
            ShareStateAnswer[] answers = await Task.WhenAll(progress.IdsOf(partitions).Select(progress.States.DeleteAsync)).WaitAsync(stopped).ConfigureAwait(false);
            if (answers.FirstOrDefault(answer => answer.ErrorCode is not (ErrorCode.None or ErrorCode.UnknownTopicOrPartition)) is { } failed)
            {
                throw new IOException($"A share coordinator answered {failed.ErrorCode}.");
            }
        }

        public override void Finish(Turn turn) =>
            progress.TryLog(progress._starting, progress.Started, progress._forgotten.Except(topicIds), turn);
    }

    private IShareStates States => environment.ShareStates;

    private ILogger Logger => environment.Logger;

    [LoggerMessage(LogLevel.Warning, "Share group {Group}: how far it was in {Partition} is lost. It begins again where share.auto.offset.reset says.")]
    private static partial void LogProgressLost(ILogger logger, string group, SharePartitionId partition);
}
