using Compat.Coordination.Shares;
using Compat.Coordination.Transactions.Migration;
using Compat.Log.Saving;
using Compat.Operations.States;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Seeding.Saving;

/// <summary>
/// Replays the coordinators' frozen logs into a state: which transactions are committed, and where the groups are. The running coordinators cannot
/// be asked, because they have moved on since the moment of the other logs.
/// </summary>
internal sealed class CoordinatorState(SavedState state, MetadataImage image)
{
    private const sbyte PrepareCommit = 2;
    private const short LastOffsetKind = 1;
    private const short ShareSnapshotKind = 0;
    private const short ShareUpdateKind = 1;

    private readonly HashSet<string> _topics = [.. state.Topics.Select(topic => topic.Name)];
    private readonly Dictionary<string, Position> _positions = [];

    /// <summary>Finds the transactions whose commit is decided, although some partitions may lack the marker.</summary>
    /// <param name="log">A partition of the transaction coordinator.</param>
    /// <param name="findLog">Finds the log of any partition.</param>
    /// <param name="metadata">The batches of the metadata log.</param>
    public void ReadTransactions(FrozenLog log, Func<TopicPartition, FrozenLog?> findLog, IEnumerable<RecordBatch> metadata)
    {
        Dictionary<string, TransactionLogValue> unfinished = [];
        foreach (RecordBatch batch in log.Batches())
        {
            foreach (Record record in batch.Records())
            {
                var key = new WireReader(record.Key.ToArray());
                if (!batch.IsControl && key.ReadInt16() == 0)
                {
                    string id = TransactionLogKey.Read(ref key, 0).TransactionalId;
                    unfinished.Remove(id);
                    if (ValueOf<TransactionLogValue>(record) is { TransactionPartitions.Count: > 0 } value)
                    {
                        unfinished[id] = value;
                    }
                }
            }
        }

        foreach (TransactionLogValue value in unfinished.Values.Where(IsCommitting))
        {
            state.CommittedProducers.Add(value.ProducerId);
        }

        bool IsCommitting(TransactionLogValue value) => InterruptedCommit.Of(value) is { } interrupted
            ? interrupted.IsCommitting(partition => findLog(partition)?.BatchesFrom(0) ?? [], metadata)
            : value.TransactionStatus == PrepareCommit;
    }

    /// <summary>Finds the committed offsets. <see cref="ReadTransactions"/> comes first.</summary>
    public void ReadOffsets(FrozenLog log)
    {
        Dictionary<long, List<Position>> pending = [];
        foreach (RecordBatch batch in log.Batches())
        {
            foreach (Record record in batch.Records())
            {
                if (batch.IsControl)
                {
                    if (pending.Remove(batch.ProducerId, out List<Position>? ended) && ControlRecordTypes.Parse(record.Key) == ControlRecordType.Commit)
                    {
                        ended.ForEach(Commit);
                    }
                }
                else if (OffsetOf(record) is { } position)
                {
                    if (batch.IsTransactional)
                    {
                        pending.TryAdd(batch.ProducerId, []);
                        pending[batch.ProducerId].Add(position);
                    }
                    else
                    {
                        Commit(position);
                    }
                }
            }
        }

        foreach (long producer in state.CommittedProducers)
        {
            pending.GetValueOrDefault(producer)?.ForEach(Commit);
        }
    }

    /// <summary>Finds the first offset that each share group has not finished.</summary>
    public void ReadShares(FrozenLog log)
    {
        foreach (RecordBatch batch in log.Batches())
        {
            foreach (Record record in batch.Records())
            {
                var reader = new WireReader(record.Key.ToArray());
                short kind = batch.IsControl ? (short)-1 : reader.ReadInt16();

                // Both kinds have the same key.
                if (kind is ShareSnapshotKind or ShareUpdateKind && ShareSnapshotKey.Read(ref reader, 0) is var key && image.Topics.TryGet(key.TopicId, out TopicImage? topic))
                {
                    var position = new Position(key.GroupId, topic.Name, key.Partition, isShared: true);
                    if (kind == ShareUpdateKind && _positions.TryGetValue(position.Key, out Position? known) && ValueOf<ShareUpdateValue>(record) is { } update)
                    {
                        update.StateBatches.ForEach(each => known.Note(each.FirstOffset, each.LastOffset, each.DeliveryState));
                        known.Advance(update.StartOffset);
                    }
                    else
                    {
                        ShareSnapshotValue? snapshot = kind == ShareSnapshotKind ? ValueOf<ShareSnapshotValue>(record) : null;
                        snapshot?.StateBatches.ForEach(each => position.Note(each.FirstOffset, each.LastOffset, each.DeliveryState));
                        position.Advance(snapshot?.StartOffset ?? -1);
                        _positions[position.Key] = position;
                    }
                }
            }
        }
    }

    /// <summary>Adds the groups that have positions or settings to the state.</summary>
    public void AddGroups()
    {
        Dictionary<string, SavedGroup> groups = [];
        foreach (Position position in _positions.Values)
        {
            if (position.Offset >= 0 && _topics.Contains(position.Topic) && image.Topics.Partition(new TopicPartition(position.Topic, position.Partition)) is not null
                && GroupOf(position.Group, position.IsShared) is var group && group.IsShareGroup == position.IsShared)
            {
                group.Positions.Add(new SavedPosition(position.Topic, position.Partition, position.Offset, position.Metadata));
            }
        }

        foreach (ConfigResource resource in image.Configs.ByResource.Keys.Where(resource => resource.Type == ConfigResourceType.Group))
        {
            foreach ((string name, string value) in image.Configs.Of(resource))
            {
                GroupOf(resource.Name, isShared: false).Settings[name] = value;
            }
        }

        state.Groups.AddRange(groups.Values.OrderBy(group => group.Id, StringComparer.Ordinal));

        SavedGroup GroupOf(string id, bool isShared) => groups.GetValueOrDefault(id) ?? (groups[id] = new SavedGroup(id, isShared));
    }

    public static T? ValueOf<T>(in Record record)
        where T : class, IWireMessage<T>
    {
        var reader = new WireReader(record.Value.ToArray());
        return record.IsValueNull ? null : T.Read(ref reader, reader.ReadInt16());
    }

    private Position? OffsetOf(in Record record)
    {
        var reader = new WireReader(record.Key.ToArray());
        if (reader.ReadInt16() > LastOffsetKind)
        {
            return null;
        }

        var key = OffsetCommitKey.Read(ref reader, 0);
        var position = new Position(key.Group, key.Topic, key.Partition, isShared: false) { RecordOffset = record.Offset };

        // An offset of a deleted topic does not count for a new one with the same name.
        if (ValueOf<OffsetCommitValue>(record) is { } value && (value.TopicId == Uuid.Zero || image.Topics.ById.ContainsKey(value.TopicId)))
        {
            position.Offset = value.Offset;
            position.Metadata = value.Metadata ?? "";
        }

        return position;
    }

    // The later record wins, even if an earlier one is committed after it.
    private void Commit(Position position)
    {
        if (!_positions.TryGetValue(position.Key, out Position? known) || known.RecordOffset < position.RecordOffset)
        {
            _positions[position.Key] = position;
        }
    }

    private sealed class Position(string group, string topic, int partition, bool isShared)
    {
        // The ranges that a share group has finished above its start: the last offsets by the first.
        private SortedList<long, long>? _finished;

        public string Key { get; } = $"{isShared}/{topic}/{partition}/{group}";

        public string Group => group;

        public string Topic => topic;

        public int Partition => partition;

        public bool IsShared => isShared;

        public long RecordOffset { get; init; }

        /// <summary>Negative if the group has no position.</summary>
        public long Offset { get; set; } = -1;

        public string Metadata { get; set; } = "";

        public void Note(long first, long last, sbyte deliveryState)
        {
            if ((DeliveryState)deliveryState is DeliveryState.Acknowledged or DeliveryState.Archived)
            {
                (_finished ??= [])[first] = last;
            }
        }

        public void Advance(long start)
        {
            for (Offset = Math.Max(Offset, start); _finished is { Count: > 0 } && _finished.GetKeyAtIndex(0) <= Offset; _finished.RemoveAt(0))
            {
                Offset = Math.Max(Offset, _finished.GetValueAtIndex(0) + 1);
            }
        }
    }
}
