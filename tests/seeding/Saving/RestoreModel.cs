using Compat.Seeding.Saving;
using Compat.Server.Hosting;

namespace Compat.Seeding.Tests.Saving;

/// <summary>
/// Performs steps on brokers and on their model. A killed step may or may not have happened, so the model keeps all possible states.
/// Whenever the brokers run, their records and their undo file must be exactly those of one such state.
/// </summary>
internal sealed class RestoreModel(SavingMachine machine)
{
    private HashSet<ModelState> _possible = [new(Contents.Empty, Undo: null)];

    private enum Outcome
    {
        Done,
        Refused,
        DiskFull,
        Killed,
    }

    public SavingMachine Machine => machine;

    public int Kills { get; private set; }

    public async Task ProduceAsync(string topic, string value)
    {
        await machine.ProduceAsync(topic, value);
        await AdvanceAsync(state => [state with { Data = state.Data.With(topic, value) }]);
    }

    public async Task StartAsync()
    {
        Outcome outcome = await RunAsync(machine.StartAsync);
        await AdvanceAsync(state => outcome == Outcome.Done ? [state.Started()] : state.PartlyStarted());
    }

    /// <summary>Returns whether the file was written.</summary>
    public async Task<bool> SaveAsync(string file)
    {
        if (await RunAsync(() => Task.FromResult(machine.Save(file))) == Outcome.Refused)
        {
            Keep(state => state.Pending?.Mode == RestoreMode.Add, "The save was refused");
            return false;
        }

        Contents? saved = Contents.OfFile(file);
        Keep(state => state.Started().Data == saved, $"The saved file has {saved}");
        return true;
    }

    public async Task RestoreAsync(RestoreMode mode, string file)
    {
        bool wasRunning = machine.IsRunning;
        Contents contents = Contents.OfFile(file)!;
        Outcome outcome = await RunAsync(() => machine.RestoreAsync(mode, file));
        Assert.True(outcome == Outcome.Killed || machine.IsRunning == wasRunning, "The restore has ended the brokers.");
        if (outcome != Outcome.Killed)
        {
            Keep(state => state.Refuses(mode) == (outcome == Outcome.Refused), $"The restore was {outcome}");
        }

        await AdvanceAsync(Successors);

        ModelState[] Successors(ModelState state)
        {
            if (state.Refuses(mode))
            {
                return [state];
            }

            ModelState restored = state.Restored(mode, contents);
            return outcome switch
            {
                Outcome.Done when wasRunning => [restored.Started()],
                Outcome.Done => [restored],
                Outcome.DiskFull when wasRunning => [state, restored.RolledBack()],
                Outcome.DiskFull => [state],
                _ when wasRunning => [state, .. restored.PartlyStarted()],
                _ when mode == RestoreMode.Undo => [state, restored, state.RolledBack()],
                _ => [state, restored],
            };
        }
    }

    private static bool Says(Exception error, params string[] texts) =>
        error is IOException or BrokerStartException
            && texts.Any(text => error.Message.Contains(text, StringComparison.OrdinalIgnoreCase));

    private async Task<Outcome> RunAsync(Func<Task> step)
    {
        Exception? error = await Record.ExceptionAsync(step);
        if (machine.EndFaults())
        {
            await machine.KillAsync();
            Kills++;
            return Outcome.Killed;
        }

        if (error is null)
        {
            return Outcome.Done;
        }

        if (Says(error, "nothing to undo", "has not been applied yet"))
        {
            return Outcome.Refused;
        }

        Assert.True(Says(error, "no room"), $"The step has failed: {error}");
        return Outcome.DiskFull;
    }

    private async Task AdvanceAsync(Func<ModelState, ModelState[]> successors)
    {
        _possible = [.. _possible.SelectMany(successors)];
        if (machine.IsRunning)
        {
            Contents data = await machine.ReadAsync();
            Contents? undo = machine.Undo;
            Keep(state => state.Data == data && state.Undo == undo, $"The brokers have {data}, and the undo file has {undo}");
            Keep(state => state.Kept is null || machine.Kept.Contains(state.Kept), "No kept file has the state of the unapplied undo");
        }
    }

    private void Keep(Func<ModelState, bool> fits, string observation)
    {
        if (!_possible.Any(fits))
        {
            Assert.Fail($"{observation}. The model allows:\n{string.Join('\n', _possible)}");
        }

        _possible = [.. _possible.Where(fits)];
    }
}
