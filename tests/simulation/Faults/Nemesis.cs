using Compat.Log.Tests.Faults;
using Compat.Replication.Partitions;
using Compat.Simulation.Choosing;
using Compat.Simulation.Clients;
using Compat.Simulation.Invariants.Outages;
using Compat.Simulation.Nodes;
using Compat.Simulation.Time;
using Compat.Wire;

namespace Compat.Simulation.Faults;

/// <summary>Strikes brokers, disks, clocks and the network, one thing after another and often several at once, as its seed says.</summary>
internal sealed class Nemesis
{
    private const int AmbushOneOf = 40;
    private const int LoneAbsenceOneOf = 3;
    private const int CompactionAmbushOneOf = 150;

    // From the first cleaned file to the checkpoint.
    private const int MostChangesOfCompaction = 40;

    // About the changes of one start, or of a few seconds of work.
    private const int MostChangesBeforeCrash = 60;

    // From the request to the record that says that all partitions know it.
    private static readonly TimeSpan LongestEnd = TimeSpan.FromMilliseconds(15);

    // A small log is copied in a few round trips.
    private static readonly TimeSpan BetweenLooksAtCopy = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan LongestWaitForCopy = TimeSpan.FromMilliseconds(700);

    private static readonly Choice FewKinds = new("strike-kinds", 70, "2", "4", "8");
    private static readonly Choice LongGaps = new("strike-gap", 50, "6", "10");
    private static readonly Choice CrashPoints = new("crash-points", 90);

    // In the other seeds no transaction may time out early.
    private static readonly Choice MovedClocks = new("moved-clocks", 50);

    private readonly SimulationContext _context;
    private readonly Random _random;
    private readonly Action<SimulatedBroker>[] _kinds;
    private readonly List<Occurrence> _recoveries = [];
    private readonly Survivors _survivors;
    private bool _isHealing;
    private SimulatedBroker? _keptDown;

    public Nemesis(SimulationContext context)
    {
        _context = context;
        _random = new Random(context.Seed * 104_729);
        _survivors = new Survivors(context.Brokers, context.Plan.MinInSync);
        _kinds = ChooseKinds();
        context.OnEnding = Ambush;
        context.OnCompacting = AmbushCompaction;
        context.OnCopying = partition => AmbushCopy(partition, context.Timeline.Elapsed + LongestWaitForCopy);
        foreach (SimulatedBroker broker in context.Brokers)
        {
            broker.OnExit = (exited, reason) =>
            {
                Tell($"node {exited.Id} has exited: {reason}");
                if (exited != _keptDown)
                {
                    Later(0.2, 3, exited.StartIfStopped);
                }
            };
        }
    }

    /// <summary>The longest time from the end of a process to the start of the next.</summary>
    public static TimeSpan LongestDowntime => TimeSpan.FromSeconds(8);

    /// <summary>How often it has struck.</summary>
    public int Strikes { get; private set; }

    /// <summary>How many transactions lost their coordinator between the decision on their end and the last marker.</summary>
    public int InterruptedEnds { get; private set; }

    /// <summary>How many new replicas of compacted partitions were struck while they copied.</summary>
    public int InterruptedCopies { get; private set; }

    /// <summary>Takes one broker down until <see cref="EndOutage"/>.</summary>
    public void BeginOutage(SimulatedBroker broker, Outage outage)
    {
        Tell($"outage of {broker.Id}: {outage}");
        _keptDown = broker;
        switch (outage)
        {
            case Outage.Stopped:
                broker.Stop();
                break;
            case Outage.Killed:
                broker.Kill();
                break;
            default:
                // Deleting a file frees no space either.
                broker.LimitDisk(int.MinValue);
                break;
        }
    }

    /// <summary>Brings the broker back.</summary>
    public void EndOutage(SimulatedBroker broker)
    {
        Tell($"the outage of {broker.Id} ends");
        _keptDown = null;
        broker.LimitDisk(null);
        broker.StartIfStopped();
    }

    /// <summary>
    /// Strikes from now on, until it is told to heal. Dense faults let few records through, so some seeds begin with the absence of one broker alone.
    /// </summary>
    /// <param name="copyAgain">Gives a compacted partition a new replica.</param>
    public void Begin(Action copyAgain)
    {
        if (_random.Next(LoneAbsenceOneOf) > 0)
        {
            KeepStriking();
            return;
        }

        Later(1, 2, _random.Next(2) == 0 ? copyAgain : () => KeepAway(Pick(_context.Brokers)));
        Later(7, 11, KeepStriking);
    }

    /// <summary>Mends everything and lets it be.</summary>
    public void Heal()
    {
        _isHealing = true;
        _keptDown = null;
        Tell("everything heals");
        _recoveries.ForEach(recovery => recovery.Cancel());
        _context.Network.MendAll();
        foreach (SimulatedBroker broker in _context.Brokers)
        {
            broker.Slowness = TimeSpan.Zero;
            broker.LimitDisk(null);
            broker.SetWallClock(TimeSpan.Zero);
            broker.Resume();
            Mend(broker);
            broker.StartIfStopped();
        }
    }

    /// <summary>Strikes again after <see cref="Heal"/>.</summary>
    public void Resume()
    {
        _isHealing = false;
        KeepStriking();
    }

    /// <summary>Ends the processes of one or more brokers. Each restarts within <see cref="LongestDowntime"/>.</summary>
    public void StrikeLast()
    {
        Strikes++;
        SimulatedBroker certain = Pick(_context.Brokers);
        foreach (SimulatedBroker broker in _context.Brokers.Where(each => each == certain || _random.Next(2) == 0))
        {
            Action<SimulatedBroker> strike = _random.Next(5) switch { 0 => Stop, 1 or 2 => LosePower, _ => Kill };
            strike(broker);
        }
    }

    private void KeepStriking() => Later(0.1, _context.Choices.Number(LongGaps) ?? 3.1, () =>
    {
        Strikes++;
        SimulatedBroker broker = Pick(_context.Brokers);
        _kinds[_random.Next(_kinds.Length)](broker);
        KeepStriking();
    });

    /// <summary>The seed's kinds of strikes, each as often as its weight. A missing kind lets the others meet more often.</summary>
    private Action<SimulatedBroker>[] ChooseKinds()
    {
        Choices choices = _context.Choices;
        bool movesClocks = _context.Plan.ExpiryMs is null && choices.Has(MovedClocks);
        Action<SimulatedBroker>[] kinds =
        [
            Kill, Kill, Kill, _ => KillMany(), LosePower, LosePower, Stop, Pause, Pause, CutOff, _ => CutOneWay(), _ => Delay(), _ => BreakStreams(), SlowDown, Fill,
            _context.Plan.HasSecondDisk ? Break : Fill,
            movesClocks ? MoveClock : Spare,
            StopForLong,
        ];
        if (choices.Has(CrashPoints))
        {
            kinds = [.. kinds, CrashInChange, CrashInChange, CrashInChange, CrashInRecovery, CrashInRecovery];
        }

        if (choices.Number(FewKinds) is not { } count)
        {
            return kinds;
        }

        _random.Shuffle(kinds);
        return kinds[..count];

        static void Spare(SimulatedBroker broker)
        {
        }
    }

    /// <summary>Ends a process before a rename, deletion, truncation or flush.</summary>
    private void CrashInChange(SimulatedBroker broker)
    {
        // A broker that flushes each record has so many flushes that they would hide the rarer changes.
        bool countsFlushes = _random.Next(2) == 0;
        broker.BeforeChange(IsCounted, _random.Next(MostChangesBeforeCrash), Crash);

        bool IsCounted(StorageOperation operation) => operation switch
        {
            StorageOperation.Rename or StorageOperation.Delete or StorageOperation.Truncate or StorageOperation.FlushDirectory => true,
            StorageOperation.Flush => countsFlushes,
            _ => false,
        };

        void Crash(string change)
        {
            if (_isHealing)
            {
                return;
            }

            Tell($"node {broker.Id} is about to do {change}");
            Reach.Mark(broker.Ready is null ? "model: a crash during a start or stop" : "model: a crash between two changes");
            KillOrLosePower(broker);
        }
    }

    /// <summary>Ends a process, and then the next one while it repairs what the first has left.</summary>
    private void CrashInRecovery(SimulatedBroker broker)
    {
        KillOrLosePower(broker);
        CrashInChange(broker);
    }

    private void KillOrLosePower(SimulatedBroker broker)
    {
        Action<SimulatedBroker> strike = _random.Next(2) == 0 ? Kill : LosePower;
        strike(broker);
    }

    private void BreakStreams()
    {
        Tell("streams break");
        _context.Network.BreakSome(_random.NextDouble());
    }

    /// <summary>Strikes a coordinator about when it decides how a transaction ends, tells the partitions, or notes that they know it.</summary>
    private void Ambush(int coordinator)
    {
        if (!_context.IsTroubled || _isHealing || _random.Next(AmbushOneOf) > 0)
        {
            return;
        }

        // The client may still know a coordinator that is lost for good.
        if (_context.Brokers.Find(each => each.Id == coordinator) is not { } broker)
        {
            return;
        }

        _recoveries.Add(_context.Timeline.After(LongestEnd * _random.NextDouble(), null, () =>
        {
            Strikes++;
            Action<SimulatedBroker> strike = _random.Next(5) switch { 0 => Pause, 1 => CutOff, 2 => LosePower, _ => Kill };
            strike(broker);
        }));
    }

    /// <summary>Stops a broker's disks in the middle of a compaction. The result ends the process before anything else happens.</summary>
    private Action? AmbushCompaction(SimulatedBroker broker)
    {
        if (!_context.IsTroubled || _isHealing || _random.Next(CompactionAmbushOneOf) > 0)
        {
            return null;
        }

        bool losesPower = _random.Next(2) == 0;
        if (!MayEnd(broker, losesPower))
        {
            return null;
        }

        Strikes++;
        Tell($"{(losesPower ? "power loss of" : "kill")} {broker.Id} during a compaction");
        broker.StopDisksAfter(_random.Next(MostChangesOfCompaction));
        Later(0.02, LongestDowntime.TotalSeconds, broker.StartIfStopped);
        return losesPower ? broker.LosePower : broker.Kill;
    }

    /// <summary>Strikes a new replica when it has the oldest records of a compacted partition, and is not in sync yet.</summary>
    private void AmbushCopy(TopicPartition partition, TimeSpan deadline)
    {
        if (!_context.IsTroubled || _isHealing || _context.Timeline.Elapsed > deadline)
        {
            return;
        }

        if (_context.Brokers.FirstOrDefault(IsCopying) is not { } broker)
        {
            _context.Timeline.After(BetweenLooksAtCopy, null, () => AmbushCopy(partition, deadline));
            return;
        }

        InterruptedCopies++;
        KeepAway(broker);

        bool IsCopying(SimulatedBroker each) =>
            each.Ready?.Parts.Partitions.All.FirstOrDefault(replica => replica.TopicPartition == partition) is Partition { IsDeleted: false } copy
            && copy.Registration.AddingReplicas.Contains(each.Id) && !copy.Registration.Isr.Contains(each.Id) && copy.Log.LogEndOffset > 0;
    }

    private void KeepAway(SimulatedBroker broker)
    {
        Strikes++;
        Action<SimulatedBroker> strike = _random.Next(4) switch { 0 => Pause, 1 => CutOff, 2 => StopForLong, _ => Kill };
        strike(broker);
    }

    /// <summary>Keeps a broker away until the others could have compacted the tombstones and markers that it misses.</summary>
    private void StopForLong(SimulatedBroker broker)
    {
        if (_keptDown is not null || broker.Ready is null || !MayEnd(broker))
        {
            return;
        }

        Tell($"stop {broker.Id} for long");
        _keptDown = broker;
        broker.Stop();
        Later(5, 15, () =>
        {
            _keptDown = null;
            broker.StartIfStopped();
        });
    }

    private void Kill(SimulatedBroker broker)
    {
        if (MayEnd(broker))
        {
            Tell($"kill {broker.Id}");
            InterruptedEnds += UnfinishedEnds.CountAt(broker);
            broker.Kill();
            Later(0.02, LongestDowntime.TotalSeconds, broker.StartIfStopped);
        }
    }

    private void Stop(SimulatedBroker broker)
    {
        // A disk without room may make it an end without order.
        if (MayEnd(broker))
        {
            Tell($"stop {broker.Id}");
            broker.Stop();
        }
    }

    private void KillMany()
    {
        foreach (SimulatedBroker broker in _context.Brokers.Where(_ => _random.Next(3) > 0).ToArray())
        {
            Kill(broker);
        }
    }

    private void LosePower(SimulatedBroker broker)
    {
        if (!MayEnd(broker, losesPower: true))
        {
            Kill(broker);
            return;
        }

        Tell($"power loss of {broker.Id}");
        InterruptedEnds += UnfinishedEnds.CountAt(broker);
        broker.LosePower();
        Later(0.02, LongestDowntime.TotalSeconds, broker.StartIfStopped);
    }

    private void Pause(SimulatedBroker broker)
    {
        if (broker.IsRunning)
        {
            Tell($"pause {broker.Id}");
            broker.Pause();
            Later(0.2, 15, broker.Resume);
        }
    }

    private void CutOff(SimulatedBroker broker)
    {
        Tell($"cut off {broker.Id}");
        bool alsoFromClients = _random.Next(2) == 0;
        foreach (SimulatedBroker other in _context.Brokers)
        {
            _context.Network.Cut(broker.Address, other.Address);
            _context.Network.Cut(other.Address, broker.Address);
        }

        for (int client = 0; alsoFromClients && client < _context.Clients; client++)
        {
            _context.Network.Cut(broker.Address, ClusterClient.AddressOf(client));
            _context.Network.Cut(ClusterClient.AddressOf(client), broker.Address);
        }

        MendLater();
    }

    private void CutOneWay()
    {
        (SimulatedBroker from, SimulatedBroker to) = (Pick(_context.Brokers), Pick(_context.Brokers));
        Tell($"cut from {from.Id} to {to.Id}");
        _context.Network.Cut(from.Address, to.Address);
        MendLater();
    }

    private void Delay()
    {
        (SimulatedBroker from, SimulatedBroker to) = (Pick(_context.Brokers), Pick(_context.Brokers));
        TimeSpan delay = TimeSpan.FromMilliseconds(10 + _random.Next(1_500));
        Tell($"delay from {from.Id} to {to.Id} up to {delay.TotalMilliseconds} ms");
        _context.Network.WayOf(from.Address, to.Address).Delay = delay;
        MendLater();
    }

    private void MendLater() => Later(0.5, 15, () =>
    {
        Tell("the network is mended");
        _context.Network.MendAll();
        if (_random.Next(3) == 0)
        {
            _context.Network.BreakSome(0.5);
        }
    });

    private void SlowDown(SimulatedBroker broker)
    {
        broker.Slowness = TimeSpan.FromMilliseconds(50 + _random.Next(3_000));
        Tell($"flushes of {broker.Id} take up to {broker.Slowness.TotalMilliseconds} ms");
        Later(1, 15, () => broker.Slowness = TimeSpan.Zero);
    }

    private void Fill(SimulatedBroker broker)
    {
        Tell($"the disk of {broker.Id} is full");
        broker.LimitDisk(_random.Next(2_000));
        Later(1, 10, () =>
        {
            Tell($"the disk of {broker.Id} has room");
            broker.LimitDisk(null);
        });
    }

    private void Break(SimulatedBroker broker)
    {
        if (broker.IsRunning && MayEnd(broker))
        {
            Tell($"the second disk of {broker.Id} fails");
            broker.BreakDisk();
            Later(1, 15, () => Mend(broker));
        }
    }

    /// <summary>Only a new process uses a disk again that has failed.</summary>
    private static void Mend(SimulatedBroker broker)
    {
        if (broker.HasBrokenDisk)
        {
            broker.Kill();
            broker.Start();
        }
    }

    private void MoveClock(SimulatedBroker broker)
    {
        TimeSpan offset = TimeSpan.FromSeconds(_random.Next(-3600, 3600));
        Tell($"the clock of {broker.Id} is {offset.TotalSeconds} s off");
        broker.SetWallClock(offset);
        _context.HasMovedClocks = true;
    }

    private bool MayEnd(SimulatedBroker broker, bool losesPower = false) => _context.Plan.IsFlushed || _survivors.MayEnd(broker, losesPower);

    private void Later(double minSeconds, double maxSeconds, Action recover) =>
        _recoveries.Add(_context.Timeline.After(TimeSpan.FromSeconds(minSeconds + (_random.NextDouble() * (maxSeconds - minSeconds))) / _context.Plan.Haste, null, recover));

    private SimulatedBroker Pick(IReadOnlyList<SimulatedBroker> brokers) => brokers[_random.Next(brokers.Count)];

    private void Tell(string what) => _context.Story.Tell("nemesis", what);
}
