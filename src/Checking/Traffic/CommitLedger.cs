using Compat.Checking.Histories;
using Compat.Client.Consuming;
using Compat.Testing.Traffic;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Checking.Traffic;

/// <summary>The commits that the brokers have confirmed. It is thread-safe, and holds no more than the brokers do.</summary>
internal sealed class CommitLedger(string inputTopic, Timeline timeline)
{
    private const int MaxTimes = 1000;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Dictionary<TopicPartition, long>> _offsets = [];
    private readonly HashSet<Commit> _acknowledged = [];
    private readonly Dictionary<string, HashSet<Commit>> _inTransactions = [];

    /// <inheritdoc cref="History.CommitTimes"/>
    public IReadOnlyList<TimeSpan> Times { get; private set; } = [];

    /// <summary>The groups that have committed inputs.</summary>
    public List<string> Groups()
    {
        lock (_lock)
        {
            return [.. _offsets.Keys.Where(group => _offsets[group].Keys.Any(partition => partition.Topic == inputTopic))];
        }
    }

    public void OnRequest(List<Commit> contained)
    {
        lock (_lock)
        {
            if (Times.Count < MaxTimes && contained.Exists(commit => IsTimed(commit) && Advances(commit)))
            {
                Times = [.. Times, timeline.Now];
            }
        }

        bool IsTimed(Commit commit) => commit.Partition.Topic == inputTopic || inputTopic == History.Requests;
    }

    /// <summary>The commits that take effect if a request succeeds. Those of a transaction do so at its end.</summary>
    public List<Commit> EffectOf(IRequest request, List<Commit> contained)
    {
        lock (_lock)
        {
            return request switch
            {
                TxnOffsetCommitRequest => [],
                EndTxnRequest { Committed: true } end => [.. _inTransactions.GetValueOrDefault(end.TransactionalId) ?? []],
                _ => contained,
            };
        }
    }

    public void OnSuccess(IRequest request, List<Commit> contained)
    {
        lock (_lock)
        {
            EffectOf(request, contained).ForEach(Apply);
            switch (request)
            {
                case TxnOffsetCommitRequest commit:
                    _inTransactions.TryAdd(commit.TransactionalId, []);
                    _inTransactions[commit.TransactionalId].UnionWith(contained);
                    break;
                case EndTxnRequest end:
                    _inTransactions.Remove(end.TransactionalId);
                    break;
                case InitProducerIdRequest { TransactionalId: { } id }:
                    _inTransactions.Remove(id);
                    break;
            }
        }
    }

    /// <summary>A share group's start offset also passes the records that have reached the delivery limit.</summary>
    public void SetShareStart(string group, Dictionary<TopicPartition, long> offsets)
    {
        lock (_lock)
        {
            _offsets[group] = offsets;
        }
    }

    public bool Advances(Commit commit)
    {
        lock (_lock)
        {
            return commit.Offset > (_offsets.GetValueOrDefault(commit.Group)?.GetValueOrDefault(commit.Partition) ?? 0);
        }
    }

    /// <summary>The highest committed offset of any group; 0 if there is none.</summary>
    public long OffsetOf(TopicPartition partition)
    {
        lock (_lock)
        {
            return _offsets.Values.Select(offsets => offsets.GetValueOrDefault(partition)).DefaultIfEmpty().Max();
        }
    }

    public InputState StateOf(TopicPartition partition, long offset)
    {
        lock (_lock)
        {
            List<string> groups = [.. _offsets.Keys.Where(group => _offsets[group].ContainsKey(partition))];
            if (groups.Exists(group => Has(group, Acknowledgement.Reject)))
            {
                return InputState.Rejected;
            }

            bool isPassed = groups.TrueForAll(group => _offsets[group][partition] > offset || Has(group, Acknowledgement.Accept));
            return groups.Count > 0 && isPassed ? InputState.Committed : InputState.Uncommitted;
        }

        bool Has(string group, Acknowledgement type) => _acknowledged.Contains(new Commit(group, partition, offset + 1, type));
    }

    private void Apply(Commit commit)
    {
        if (commit.Offset < 0)
        {
            return;
        }

        _offsets.TryAdd(commit.Group, []);
        Dictionary<TopicPartition, long> offsets = _offsets[commit.Group];
        offsets.TryAdd(commit.Partition, 0);
        if (commit.Share is { } type)
        {
            _acknowledged.Add(commit);
            string verb = type == Acknowledgement.Accept ? "accepted" : "rejected";
            Note(commit, commit.Offset - 1, $"{verb} offset {commit.Offset - 1}");
            return;
        }

        Note(commit, offsets[commit.Partition], $"committed offset {commit.Offset}");
        offsets[commit.Partition] = commit.Offset;
    }

    private void Note(Commit commit, long from, string action)
    {
        if (commit.Partition.Topic == inputTopic && commit.Offset != from)
        {
            var range = new OffsetRange(commit.Partition.Partition, Math.Min(from, commit.Offset), Math.Max(from, commit.Offset));
            timeline.Add(StepKind.Commit, $"Group {commit.Group} {action} of {commit.Partition}.", range);
        }
    }
}
