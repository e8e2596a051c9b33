namespace Compat.Sequences.Tests;

/// <summary>One run of a sequence, and the answers that it got.</summary>
internal sealed class SequenceRun(Sequence sequence, Pace pace)
{
    private const int RunsAtOnce = 45;

    private readonly Family _family = Family.Named(sequence.Family);
    private bool _awaitsRestart;

    public Sequence Sequence => sequence;

    public List<Json> Answers { get; } = [];

    public List<Difference> Differences { get; } = [];

    /// <summary>The exception of the step after the last answer.</summary>
    public Exception? Failure { get; private set; }

    public bool HasPassed => Failure is null && Differences.TrueForAll(difference => difference.Passes);

    /// <summary>Runs the sequences on new brokers: one that cleans its logs, and one that does not.</summary>
    public static async Task<SequenceRun[]> AllAsync(BrokerProgram program, IEnumerable<Sequence> sequences, Pace pace)
    {
        SequenceRun[] runs = [.. sequences.Select(each => new SequenceRun(each, pace))];
        await Task.WhenAll(runs.GroupBy(run => run._family.Cleans).Select(group => ShareBrokerAsync(program, group.Key, group)));
        return runs;
    }

    // The broker restarts when every sequence has either ended or reached a restart.
    private static async Task ShareBrokerAsync(BrokerProgram program, bool cleans, IEnumerable<SequenceRun> runs)
    {
        using SequenceBroker broker = new(program, cleans);
        await broker.StartAsync();
        var active = runs.Select((run, number) => (Run: run, Client: run.NewClient(broker.Port, number))).ToList();
        ParallelOptions options = new() { MaxDegreeOfParallelism = RunsAtOnce };
        while (true)
        {
            await Parallel.ForEachAsync(active, options, (each, _) => each.Run.ContinueAsync(each.Client));
            await broker.AssertRunningAsync();
            active.RemoveAll(each => !each.Run._awaitsRestart);
            if (active.Count == 0)
            {
                return;
            }

            await broker.RestartAsync();
        }
    }

    private SequenceClient NewClient(int port, int number) => _family.NewClient(new(port, $"s{number:00000}-", pace));

    private async ValueTask ContinueAsync(SequenceClient client)
    {
        try
        {
            while (Answers.Count < sequence.Steps.Length && Differences is not [.., { Ends: true }])
            {
                if (sequence.Steps[Answers.Count] == Step.Restart && !_awaitsRestart)
                {
                    await client.BeforeRestartAsync();
                    _awaitsRestart = true;
                    return;
                }

                _awaitsRestart = false;
                await PerformAsync(client, Answers.Count);
            }
        }
        catch (Exception e)
        {
            Failure = e;
        }

        client.Dispose();
    }

    private async Task PerformAsync(SequenceClient client, int index)
    {
        client.Expected = new(sequence.Answers.ElementAtOrDefault(index), candidate => Compare(index, Json.Of(candidate))?.Passes ?? true);
        Json answer = await _family.PerformAsync(client, sequence.Steps[index]);
        Answers.Add(answer);
        if (pace != Pace.Recording && Compare(index, answer) is { } difference)
        {
            Differences.Add(difference);
        }
    }

    private Difference? Compare(int index, Json answer) => index < sequence.Answers.Length && answer != sequence.Answers[index] ? new(sequence, index, answer) : null;
}
