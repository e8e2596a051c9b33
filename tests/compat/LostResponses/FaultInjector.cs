using System.Collections.Concurrent;
using Compat.Clients.Tests.Proxy;
using ApiKey = Compat.Wire.ApiKey;

namespace Compat.Clients.Tests.LostResponses;

/// <summary>Applies a cell's fault to the requests of its client, and records them. The proxies call it from many connections at once.</summary>
/// <param name="cell">The cell.</param>
/// <param name="moveAsync">Moves the leaders or the coordinator, if that is the fault.</param>
internal sealed class FaultInjector(TableCell cell, Func<Task> moveAsync)
{
    private const int MaxTraceEntries = 150;

    private readonly long _start = TimeProvider.System.GetTimestamp();
    private readonly ConcurrentDictionary<ApiKey, int> _sent = [];
    private readonly ConcurrentQueue<string> _trace = [];
    private readonly TaskCompletionSource _lateDeparture = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Stage _stage;
    private volatile bool _isRetried;
    private volatile bool _isComplete;
    private volatile bool _isOffline;
    private int _hits;

    public Stage Stage => _stage;

    /// <summary>How many requests of each API the client has sent.</summary>
    public IReadOnlyDictionary<ApiKey, int> Sent => _sent;

    public bool IsHit => Volatile.Read(ref _hits) > 0;

    /// <summary>Whether the broker has answered a request of the target's API that the client sent after the hit.</summary>
    public bool IsRetried => _isRetried;

    /// <summary>Whether the fault has happened. A request that was held back must have been answered.</summary>
    public bool IsComplete => _isComplete;

    /// <summary>The first events with their seconds, for the message of a failure.</summary>
    public string Trace => string.Join(", ", _trace);

    public void Enter(Stage stage)
    {
        _stage = stage;
        Note($"[{stage}]");
    }

    /// <summary>While the client is offline, each of its requests closes the connection.</summary>
    public void SetOffline(bool isOffline) => _isOffline = isOffline;

    public void ReleaseLateRequest()
    {
        if (_lateDeparture.TrySetResult())
        {
            Note("[released]");
        }
    }

    public Fate Decide(RequestFrame frame)
    {
        ProxiedExchange exchange = new(frame);
        _sent.AddOrUpdate(exchange.Api, 1, (_, count) => count + 1);
        Note($"{exchange.Api}");
        if (_isOffline)
        {
            return Fate.CutBeforeTheBrokerSeesIt;
        }

        return cell.Fault switch
        {
            Fault.None or Fault.LostResponse or Fault.LateResponse => new Fate { OnAnswer = response => DecideAsync(exchange with { ResponseFrame = response }) },
            Fault.SlowResponses => Slow(exchange),
            _ => DecideOnRequest(exchange),
        };
    }

    private static Fate WhenAnswered(Action action) => new()
    {
        OnAnswer = _ =>
        {
            action();
            return Task.FromResult(AnswerFate.Pass);
        },
    };

    private Fate DecideOnRequest(ProxiedExchange exchange)
    {
        if (IsHit && exchange.Api == cell.Target.Api)
        {
            return WhenAnswered(() => _isRetried = true);
        }

        if (!TryHit(exchange))
        {
            return Fate.Pass;
        }

        if (cell.Fault == Fault.ClosedConnection)
        {
            _isComplete = true;
            return Fate.CutBeforeTheBrokerSeesIt;
        }

        return cell.Fault == Fault.LateRequest
            ? WhenAnswered(() => _isComplete = true) with { OutlivesTheClient = true, Departure = _lateDeparture.Task }
            : new Fate { Departure = MoveAsync() };
    }

    private async Task MoveAsync()
    {
        await moveAsync();
        _isComplete = true;
    }

    private async Task<AnswerFate> DecideAsync(ProxiedExchange exchange)
    {
        if (!TryHit(exchange))
        {
            return AnswerFate.Pass;
        }

        _isComplete = true;
        if (cell.Fault == Fault.LateResponse)
        {
            TimeSpan delay = new CellTimeouts(cell).LateResponse;
            await Task.Delay(delay, TimeProvider.System);
        }

        return cell.Fault == Fault.LostResponse ? AnswerFate.Cut : AnswerFate.Pass;
    }

    // The delay starts with the request, so the delays of pipelined requests do not add up.
    private Fate Slow(ProxiedExchange exchange)
    {
        Task delay = Task.Delay(CellTimeouts.SlowResponse, TimeProvider.System);
        return new Fate
        {
            OnAnswer = async response =>
            {
                await delay;
                return await DecideAsync(exchange with { ResponseFrame = response });
            },
        };
    }

    private bool TryHit(ProxiedExchange exchange)
    {
        bool matches = !IsHit && exchange.Api == cell.Target.Api && _stage >= cell.Target.From && cell.Target.Condition(exchange);
        if (!matches || Interlocked.Increment(ref _hits) > 1)
        {
            return false;
        }

        Note("[hit]");
        return true;
    }

    private void Note(string text)
    {
        if (_trace.Count < MaxTraceEntries)
        {
            _trace.Enqueue($"{TimeProvider.System.GetElapsedTime(_start).TotalSeconds:0.0} {text}");
        }
    }
}
