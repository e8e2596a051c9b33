using Compat.Log.Checkpoints;
using Compat.Replication.Metadata;
using Compat.Simulation.Choosing;
using Compat.Simulation.Mishaps;
using Compat.Simulation.Nodes;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Simulation.PowerCuts;

/// <summary>
/// All nodes fail, and only a majority returns, while the flush settings change within and between the runs. The absent nodes keep all their
/// records. So a partition must get a leader if two returning replicas have flushed. It must wait otherwise, and never loses a record.
/// </summary>
internal sealed class TotalOutageRun(Plan plan) : MishapRun(plan)
{
    private const int Outages = 4;
    private const int MostChanges = 3;
    private const string Group = "readers";
    private const string UnflushedLine = "acknowledged without flushing";

    // For the brokers to apply a setting, flush their earlier records, and record that.
    private const int SettlingMs = 1_000;

    // Longer than a broker's session and the wait for the other replicas together.
    private const int ElectionMs = 12_000;

    private static readonly TopicPartition Payments = new(Application.Replicated, 0);

    private readonly Dictionary<SimulatedBroker, bool> _startedWithFlushes = [];
    private bool? _ofAllBrokers;
    private bool? _ofTopic = true;
    private long _committed;

    protected override async Task RunMishapAsync()
    {
        await CompleteAsync(Application.DeleteTopicAsync(Application.Unreplicated), "the unreplicated topic was deleted");
        foreach (SimulatedBroker broker in Context.Brokers)
        {
            _startedWithFlushes[broker] = Context.Plan.IsFlushed;
            broker.StartsWithFlushes = () => _startedWithFlushes[broker] = Random.Next(3) > 0;
        }

        for (int outage = 0; outage < Outages; outage++)
        {
            await WorkAsync();
            await UntilAsync(IsInSync, "all replicas were in sync");
            for (int changes = Random.Next(MostChanges + 1); changes > 0; changes--)
            {
                await ChangeFlushesAsync();
                await WorkAsync();
            }

            await SurviveOutageAsync();
        }
    }

    // Of five brokers, only three have a replica of the group's offsets.
    private static bool HasOffsets(SimulatedBroker broker) =>
        broker.Ready!.Parts.Partitions.TryGet(TopicName.ConsumerOffsets, broker.Ready.Parts.Groups.PartitionFor(Group), out _);

    private bool FlushesByDefault(SimulatedBroker broker) => _ofAllBrokers ?? _startedWithFlushes[broker];

    private bool FlushesRecords(SimulatedBroker broker) => _ofTopic ?? FlushesByDefault(broker);

    private bool FlushesOffsets(SimulatedBroker broker) => _ofTopic == true || FlushesByDefault(broker);

    private async Task WorkAsync()
    {
        await WriteAsync(Payments, 1 + Random.Next(3));
        await CompleteAsync(Application.CommitAsync(Group, Payments, ++_committed), "an offset was committed");
    }

    private Task ChangeFlushesAsync()
    {
        bool? flushes = FlushSettings.Draw(Random);
        bool isOfTopic = Random.Next(2) == 0;
        Story.Tell("operator", $"flushes of {(isOfTopic ? "the topic" : "all brokers")}: {flushes?.ToString() ?? "not set"}");
        (_ofTopic, _ofAllBrokers) = isOfTopic ? (flushes, _ofAllBrokers) : (_ofTopic, flushes);
        Task change = Application.AskAsync<IncrementalAlterConfigsResponse>(
            null,
            () => isOfTopic ? FlushSettings.OfTopic(Payments.Topic, flushes) : FlushSettings.OfAllBrokers(flushes),
            response => response.Responses[0].ErrorCode == ErrorCode.None);
        return CompleteAsync(change, "the flushes were changed");
    }

    private async Task SurviveOutageAsync()
    {
        // Directly after a change, a broker may still count as one that does not flush, so only the safety is certain.
        bool isSettled = Random.Next(4) > 0;
        if (isSettled)
        {
            await PassAsync(SettlingMs);
            await WorkAsync();
        }

        SimulatedBroker[] order = [.. Context.Brokers.OrderBy(_ => Random.Next())];
        SimulatedBroker[] returning = order[..((order.Length / 2) + 1)];
        bool hasRecords = returning.Count(FlushesRecords) >= 2;
        int flushedOffsets = returning.Count(broker => HasOffsets(broker) && FlushesOffsets(broker));
        bool areOffsetsAbsent = order.Except(returning).Any(HasOffsets);

        // An absent replica stays eligible until it returns, whatever it has flushed.
        bool hasOffsets = flushedOffsets >= (areOffsetsAbsent ? 2 : 1);

        // If all replicas of the offsets lose their power, only a flush keeps the last commit.
        bool keepsOffsets = areOffsetsAbsent || (isSettled && hasOffsets);
        int flushedReturning = returning.Count(FlushesRecords);
        int expectedLines = order.Count(broker => !FlushesRecords(broker));
        List<string> told = [];
        Story.OnTold = told.Add;
        Array.ForEach(order, broker => End(broker, keepsAll: !returning.Contains(broker)));
        foreach (SimulatedBroker broker in returning)
        {
            await PassAsync(Random.Next(2_000));
            broker.Start();
        }

        await UntilAsync(() => returning.All(broker => broker.Ready is not null), "the majority was ready");
        await PassAsync(ElectionMs);
        bool hasLeader = returning[0].Ready!.Parts.Image.Topics.Partition(Payments)!.Leader >= 0;
        if (hasLeader)
        {
            await CheckRecordsAsync(Payments);
            await WriteAsync(Payments, 1);
            Reach.Mark("model: a majority went on after an outage of all nodes");
        }

        if (isSettled)
        {
            Require(hasLeader == hasRecords, $"{Payments} has {(hasLeader ? "a" : "no")} leader, although {flushedReturning} returning replicas have flushed");
            Require(hasLeader || told.Exists(line => line.Contains("--election-type unclean", StringComparison.Ordinal)), "no broker has said that a partition waits");
            await (hasOffsets ? CheckOffsetAsync(Group, Payments, _committed) : Task.CompletedTask);
        }

        await StartAsync();
        await UntilAsync(IsInSync, "all replicas were in sync again");
        await CheckRecordsAsync(Payments);
        await (keepsOffsets ? CheckOffsetAsync(Group, Payments, _committed) : Task.CompletedTask);
        int lines = told.Count(line => line.Contains(UnflushedLine, StringComparison.Ordinal));
        Require(!isSettled || lines == expectedLines, $"{lines} brokers have said that they had not flushed, instead of {expectedLines}");
    }

    private void End(SimulatedBroker broker, bool keepsAll)
    {
        Story.Tell("nemesis", $"{broker.Id} fails {(keepsAll ? "and stays away" : "and returns")}; it flushed records: {FlushesRecords(broker)}");
        if (keepsAll)
        {
            broker.WriteBack(_ => true);
        }

        // The port of a killed broker refuses connections, while a machine without power is silent.
        Action end = Random.Next(4) switch { 0 => broker.Kill, 1 => broker.LosePower, _ => broker.LoseAllUnflushed };
        end();
        if (Context.Mutant == Mutant.FalseFlushClaim && LastRun.Read(broker.Disk, SimulatedBroker.FirstDisk) is { } run)
        {
            (run with { Flushed = FlushedTopics.None with { HasUnlisted = true } }).Write(broker.Disk, SimulatedBroker.FirstDisk);
        }
    }
}
