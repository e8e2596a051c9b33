using Compat.Clients.Tests.Broker;
using Compat.Cluster.Tests.Histories;
using Compat.Cluster.Tests.Workloads;

namespace Compat.Cluster.Tests;

/// <summary>kill -9 of the real process while clients write and read: the page cache outlives it, so nothing is lost.</summary>
[Trait("Needs", "Time")]
public class KillTests
{
    [Fact]
    public async Task Nothing_acknowledged_is_lost_doubled_or_moved_by_kills()
    {
        IReadOnlyList<Anomaly> anomalies = await RunAsync(Mutant.None);

        Assert.Empty(anomalies);
    }

    [Fact]
    [Trait("Runs", "Weekly")]
    public async Task The_check_finds_answers_that_left_before_the_write()
    {
        IReadOnlyList<Anomaly> anomalies = await RunAsync(Mutant.AnswerBeforeWrite);

        Assert.Contains(anomalies, anomaly => anomaly.Kind is AnomalyKind.LostWrite or AnomalyKind.Unseen or AnomalyKind.InconsistentOffsets);
    }

    private static async Task<IReadOnlyList<Anomaly>> RunAsync(Mutant mutant)
    {
        await using BrokerProcess broker = await BrokerProcess.StartAsync();

        // A producer that counts would notice the mutant itself and send nothing more.
        await using Workload workload = new(() => broker.Bootstrap, "kills") { Configure = config => config.EnableIdempotence = mutant == Mutant.None };
        await workload.CreateTopicAsync();
        workload.Start();
        for (int round = 0; round < FaultScale.Rounds(atLeast: 3); round++)
        {
            await workload.ProgressAsync();
            broker.Kill();
            if (mutant == Mutant.AnswerBeforeWrite)
            {
                CutOff(broker.DataDirectory);
            }

            await broker.StartAsync();
            await workload.ProgressAsync(writes: 1);
        }

        return await workload.FinishAsync();
    }

    private static void CutOff(string dataDirectory)
    {
        foreach (string file in Directory.GetFiles(dataDirectory, "*.log", SearchOption.AllDirectories).Where(file => file.Contains("kills-", StringComparison.Ordinal)))
        {
            int recordsEnd = File.ReadAllBytes(file).AsSpan().LastIndexOfAnyExcept((byte)0) + 1;
            using FileStream stream = new(file, FileMode.Open);
            stream.SetLength(Math.Max(0, recordsEnd - 400));
        }
    }
}
