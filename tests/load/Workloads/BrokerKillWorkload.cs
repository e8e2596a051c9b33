namespace Compat.Load.Workloads;

/// <summary>A step sends one record. After a third of the planned records, the leader of partition 0 is killed and stays down.</summary>
public sealed class BrokerKillWorkload(LoadTarget target, LoadOptions options) : ProduceWorkload(target, options)
{
    private Task? _kill;

    protected override async Task<StepResult> ExecuteAsync()
    {
        int id = Ledger.Add();
        Task<StepResult> sending = ProduceAsync(id);

        // The warm-up has sent one record to each partition.
        if (id == LoadTarget.Partitions + (Options.PlannedRecords / 3))
        {
            _kill = Task.Run(() => Target.Kafka!.LeaderOf(Target.Topic).KillAsync());
        }

        return await sending;
    }

    protected override async Task<IReadOnlyList<string>> CheckScenarioAsync()
    {
        if (_kill is null)
        {
            return ["the run ended before a broker was killed"];
        }

        await _kill;
        return [];
    }
}
