using Compat.Coordination.Groups;
using Compat.Coordination.Groups.Common;
using Compat.Coordination.Groups.Consumer;
using Compat.Coordination.Runtime;
using Compat.Wire;

namespace Compat.Coordination.Tests.Groups.Consumer.Model;

/// <summary>
/// A group whose members come, go, crash, are slow and are cut off, some of them by the classic protocol, while topics grow and the coordinator is lost in the
/// middle of what it writes. All of it from one seed.
/// </summary>
internal sealed class ConsumerModel
{
    public const string Group = "g";

    private const int MaxMembers = 10;
    private const int MaxHistory = 150;

    private readonly Random _random;
    private readonly ShardDriver _shard;
    private readonly List<IModelMember> _members = [];
    private readonly Queue<string> _history = new();
    private readonly bool _mixesProtocols;
    private int _born;
    private int _partitions = 7;
    private bool _isCalm;

    public ConsumerModel(int seed, bool mixesProtocols)
    {
        _random = new Random(seed);
        _mixesProtocols = mixesProtocols;
        _shard = ConsumerScenario.Shard(_partitions, seed: seed);
        _shard.Create("u", 3);
    }

    /// <summary>The last that happened, for whoever looks into a failure.</summary>
    public string History => string.Join('\n', _history);

    /// <summary>Committed offsets by partition; they never go back.</summary>
    public Dictionary<string, long> Committed { get; } = [];

    public Random Random => _random;

    /// <summary>All partitions of the topics that members read.</summary>
    public (string Topic, int Partition)[] Partitions() =>
        [.. Enumerable.Range(0, _partitions).Select(partition => ("t", partition)), ("u", 0), ("u", 1), ("u", 2)];

    public void Note(string what)
    {
        _history.Enqueue($"{_shard.UptimeMs,8} {what}");
        if (_history.Count > MaxHistory)
        {
            _history.Dequeue();
        }
    }

    /// <summary>Asks the coordinator. Null when it is lost with the answer, and with a part of what the turn has logged.</summary>
    public TReply? Ask<TRequest, TReply>(Decision<GroupShard, TRequest, TReply> decision, TRequest request)
        where TReply : class
    {
        int logged = _shard.Log.Count;
        TReply reply = _shard.Decide(decision, request);
        return LoseCoordinatorSince(logged) ? null : reply;
    }

    /// <summary>Asks for what may be answered later.</summary>
    public Reply<TReply>? Ask<TRequest, TReply>(WaitingDecision<GroupShard, TRequest, TReply> decision, TRequest request)
        where TReply : class
    {
        int logged = _shard.Log.Count;
        Reply<TReply> reply = _shard.Ask(decision, request);
        return LoseCoordinatorSince(logged) ? null : reply;
    }

    public void Run(int steps)
    {
        for (int step = 0; step < steps; step++)
        {
            Happen();
            Check();
        }
    }

    /// <summary>Lets the living go on undisturbed, and checks that each partition is read and nobody is stuck.</summary>
    public void Settle()
    {
        _isCalm = true;
        while (_members.Count < 2)
        {
            Start();
        }

        // Those who are gone are noticed after a session.
        for (int waited = 0; waited < 70_000; waited += 250)
        {
            _shard.Advance(250);
            _members.ForEach(member => member.Step());
            Check();
        }

        string[] expected = [.. Enumerable.Range(0, _partitions).Select(partition => $"t-{partition}"), "u-0", "u-1", "u-2"];
        string state = _shard.Shard.Groups[Group].StateName;
        string[] read = [.. _members.SelectMany(member => member.Reading).Order(StringComparer.Ordinal)];
        Assert.True(
            state == "Stable" && read.SequenceEqual(expected.Order(StringComparer.Ordinal)),
            $"{state}, read are {string.Join(' ', read)}; {string.Join("; ", _members.Select(member => member.ToString()))}");
        _isCalm = false;
    }

    private void Happen()
    {
        int dice = _random.Next(100);
        switch (dice)
        {
            case < 5 when _members.Count < MaxMembers:
                Start();
                break;
            case < 7 when _members.Count > 0:
                IModelMember crashed = Any();
                Note($"{crashed.Name} crashes");
                _members.Remove(crashed);
                break;
            case < 10 when _members.Count > 0:
                IModelMember leaving = Any();
                Note($"{leaving.Name} leaves");
                leaving.Leave();
                _members.Remove(leaving);
                break;
            case < 11 when _partitions < 12:
                _shard.Create("t", ++_partitions);
                Note($"t has {_partitions} partitions");
                break;
            case < 16:
                _shard.Advance(_random.Next(12_000));
                break;
            default:
                if (_members.Count > 0)
                {
                    Any().Step();
                }

                _shard.Advance(_random.Next(300));
                break;
        }
    }

    private void Start()
    {
        string name = $"m{++_born}";
        IModelMember member = _mixesProtocols && _random.Next(2) == 0 ? new ModelClassicMember(this, name) : new ModelMember(this, name);
        Note($"{name} starts, {member.GetType().Name}");
        _members.Add(member);
    }

    private IModelMember Any() => _members[_random.Next(_members.Count)];

    private bool LoseCoordinatorSince(int logged)
    {
        if (_isCalm || _random.Next(40) > 0)
        {
            return false;
        }

        int kept = _random.Next(logged, _shard.Log.Count + 1);
        Note($"the coordinator is lost with {_shard.Log.Count - kept} of {_shard.Log.Count - logged} records");
        _shard.Log.RemoveRange(kept, _shard.Log.Count - kept);
        _shard.Restart();
        _members.ForEach(member => member.CoordinatorLost());
        return true;
    }

    private void Check()
    {
        Group? group = _shard.Shard.Groups.GetValueOrDefault(Group);

        // Who was thrown out reads on until its next heartbeat: that is what timeouts are for.
        var known = group is ConsumerGroup consumers ? consumers.Members.Select(member => member.MemberId).ToHashSet()
            : group is Coordination.Groups.Classic.ClassicGroup classic ? classic.Members.All.Select(member => member.MemberId).ToHashSet()
            : [];
        known.ExceptWith(FindFenced(group));
        var owners = new Dictionary<string, string>();
        foreach (IModelMember member in _members.Where(member => known.Contains(member.MemberId)))
        {
            foreach (string partition in member.Reading)
            {
                Assert.True(owners.TryAdd(partition, member.Name), $"{partition} is read by {owners.GetValueOrDefault(partition)} and {member.Name}");
            }
        }

        if (_random.Next(20) == 0)
        {
            Assert.Equal(Fingerprint.Of(_shard.Shard), Fingerprint.Of(_shard.Reload()));
            int count = _shard.Log.Count;
            Range[] compacted = [Range.All, 0..(count * 9 / 10), (count / 2)..];
            Assert.Equal(
                Fingerprint.Of(_shard.Shard, acrossCompaction: true),
                Fingerprint.Of(_shard.Reload(compacted[count % compacted.Length]), acrossCompaction: true));
        }
    }

    // A lost coordinator may have logged half a conversion of the group. A member whose assignment is missing then counts as thrown out,
    // provided that the coordinator refuses its commits.
    private List<string> FindFenced(Group? group)
    {
        if (group is not ConsumerGroup consumers)
        {
            return [];
        }

        List<string> fenced = [.. consumers.Members.Where(member => member.Holding.Epoch <= 0).Select(member => member.MemberId)];
        foreach (IModelMember member in _members.Where(member => fenced.Contains(member.MemberId)))
        {
            foreach (string partition in member.Reading)
            {
                ErrorCode? error = ModelOffsets.Commit(this, member.MemberId, member.Epoch, partition, offset: 0);
                Assert.True(error != ErrorCode.None, $"{member.Name} has no assignment, but can commit {partition}");
            }
        }

        return fenced;
    }
}

/// <summary>A member of the model.</summary>
internal interface IModelMember
{
    string Name { get; }

    string MemberId { get; }

    /// <summary>The epoch or generation of its requests.</summary>
    int Epoch { get; }

    /// <summary>The partitions that it reads now.</summary>
    IReadOnlyCollection<string> Reading { get; }

    /// <summary>Does the next thing.</summary>
    void Step();

    void Leave();

    /// <summary>What waited at the coordinator is never answered.</summary>
    void CoordinatorLost();
}
