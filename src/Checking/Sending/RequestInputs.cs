using System.Collections.Concurrent;
using Compat.Checking.Histories;
using Compat.Checking.Inputs;
using Compat.Checking.Setup;
using Compat.Operations.Records;
using Compat.Operations.Repeating;
using Compat.Platform.Processes;

namespace Compat.Checking.Sending;

/// <summary>Sends the inputs of one run as requests, a few at a time. Like a real caller, it repeats those without a clear answer.</summary>
internal sealed class RequestInputs(ICaller caller, Samples samples, InputIds ids, Timeline timeline, CancellationToken cancellation)
    : IInputs
{
    private static readonly TimeSpan CallLimit = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan FailurePause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<int, Input> _sent = new();
    private readonly List<Task> _tasks = [];
    private readonly SemaphoreSlim _slots = new(InputPlan.Wave);
    private readonly CancellationTokenSource _finished = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
    private Task? _listening;
    private int _planned;

    public IReadOnlyList<Input> Sent => [.. _sent.Values.OrderBy(input => input.Number)];

    public bool IsReady => _listening is { IsCompleted: true };

    public async Task ExpectInstanceAsync()
    {
        // The requests would reach a service that is not under test.
        if (_listening is null && await caller.ProbeAsync(cancellation).WaitAsync(CallLimit, HostMachine.Time, cancellation) == true)
        {
            throw new CheckException("Another process listens at the address of --post. Stop it, because the check starts the application.");
        }

        if (_listening is not { IsCompleted: false })
        {
            _listening = UntilFinishedAsync(WaitForPortAsync());
            _tasks.Add(_listening);
        }
    }

    public void Omit(int count) => _planned += count;

    public RecordLine Fill(int number) => samples.Copy(number % samples.Count, ids.Of(number));

    public Task SendAsync(int count)
    {
        foreach (int number in Enumerable.Range(_planned, count))
        {
            RecordLine line = Fill(number);
            _sent[number] = new Input(number, number % samples.Count, Partition: 0, Offset: number)
            {
                Value = Samples.TextOf(line.Value.Bytes),
                SentAt = timeline.Now,
                Attempts = 0,
            };
            _tasks.Add(UntilFinishedAsync(DeliverAsync(number, line)));
        }

        _planned += count;
        return _tasks.Find(task => task.IsFaulted) ?? Task.CompletedTask;
    }

    public async Task FinishAsync()
    {
        await _finished.CancelAsync();
        await Task.WhenAll(_tasks);
    }

    public async ValueTask DisposeAsync()
    {
        await FinishAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        caller.Dispose();
        _finished.Dispose();
        _slots.Dispose();
    }

    private async Task UntilFinishedAsync(Task work)
    {
        try
        {
            await work;
        }
        catch (OperationCanceledException) when (_finished.IsCancellationRequested)
        {
            // An input keeps the state of its last attempt.
        }
    }

    private Task PauseAsync(TimeSpan time) => Task.Delay(time, HostMachine.Time, _finished.Token);

    private async Task WaitForPortAsync()
    {
        while (await caller.ProbeAsync(_finished.Token) == false)
        {
            await PauseAsync(Poll);
        }
    }

    private async Task DeliverAsync(int number, RecordLine line)
    {
        for (TimeSpan pause = FailurePause; ; pause = Durations.Shorter(2 * pause, LongestPause))
        {
            await _slots.WaitAsync(_finished.Token);
            try
            {
                if (await AttemptAsync(number, line) != CallOutcome.Unknown)
                {
                    return;
                }

                // The slot stays taken, so that a short fault does not use up all inputs.
                await PauseAsync(FailurePause);
            }
            finally
            {
                _slots.Release();
            }

            await PauseAsync(pause);
        }
    }

    private async Task<CallOutcome> AttemptAsync(int number, RecordLine line)
    {
        while (true)
        {
            TimeSpan start = timeline.Now;
            CallResult result = await CallAsync(line, ids.Of(number));
            if (result.Outcome != CallOutcome.NotSent)
            {
                Record(_sent[number], result, start);
                return result.Outcome;
            }

            await PauseAsync(Poll);
        }
    }

    private async Task<CallResult> CallAsync(RecordLine line, Placeholders values)
    {
        using var timeout = new CancellationTokenSource(CallLimit, HostMachine.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellation);
        try
        {
            return await caller.CallAsync(line, values, either.Token);
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            return new CallResult(CallOutcome.Unknown, $"got no response within {Wording.Seconds(CallLimit)}");
        }
    }

    private void Record(Input input, CallResult result, TimeSpan start)
    {
        bool isAccepted = result.Outcome == CallOutcome.Accepted;
        timeline.Add(StepKind.Input, $"The request {result.Text}.", inputs: [input.Number]);
        _sent[input.Number] = input with
        {
            SentAt = input.Attempts == 0 ? start : input.SentAt,
            State = isAccepted ? InputState.Committed : InputState.Uncommitted,
            HasArrived = true,
            IsRefused = result.Outcome == CallOutcome.Refused,
            Attempts = input.Attempts + 1,
            Response = result.TextWithReason,
        };
    }
}
