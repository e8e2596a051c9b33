using Compat.Client.Producing;
using Compat.Tools.Framework;

namespace Compat.Tools.Producing;

/// <summary>Measures the deliveries of kafka-producer-perf-test and prints its lines. Times are milliseconds since its creation.</summary>
internal sealed class PerfReport(ToolRun run, RecordSender sender)
{
    private readonly Lock _gate = new();
    private readonly long _start = run.Time.GetTimestamp();
    private readonly long _intervalMs = run.Arguments.Long("reporting-interval")!.Value;
    private readonly LatencyStatistics _total = new(0);
    private LatencyStatistics _interval = new(0);
    private LatencyStatistics? _steady;
    private bool _hasAnnouncedSteadyState;
    private Action<Delivery>? _callback;
    private long _callbackMs;
    private int _callbackBytes;

    public long Errors { get; private set; }

    public long NowMs => (long)run.Time.GetElapsedTime(_start).TotalMilliseconds;

    /// <summary>Ends the warm-up: later records also count for the steady state.</summary>
    public void BeginSteadyState() => (_steady, _callback) = (new LatencyStatistics(NowMs), null);

    /// <summary>The callback for a record. Records of one size and millisecond share it.</summary>
    public Action<Delivery> CallbackFor(long sentMs, int bytes)
    {
        if (_callback is null || sentMs != _callbackMs || bytes != _callbackBytes)
        {
            (_callback, _callbackMs, _callbackBytes) = (NewCallback(sentMs, bytes, _steady), sentMs, bytes);
        }

        return _callback;
    }

    public void PrintTotal()
    {
        run.Out.WriteLine(_total.DescribeTotal(NowMs, "records"));
        if (_steady is not null)
        {
            run.Out.WriteLine(_steady.DescribeTotal(NowMs, "steady state records"));
        }
    }

    /// <summary>Prints those of Kafka's producer metrics that follow from the deliveries.</summary>
    public void PrintMetrics()
    {
        long nowMs = NowMs;
        run.PrintMetrics(sender.Client.Options.ClientId, new()
        {
            ["producer-metrics:record-error-rate"] = JavaText.Fixed(_total.PerSecond(Errors, nowMs), 3),
            ["producer-metrics:record-error-total"] = JavaText.Fixed(Errors, 3),
            ["producer-metrics:record-send-rate"] = JavaText.Fixed(_total.PerSecond(_total.Count, nowMs), 3),
            ["producer-metrics:record-send-total"] = JavaText.Fixed(_total.Count, 3),
            ["producer-metrics:record-size-avg"] = JavaText.Fixed(_total.Bytes / (double)_total.Count, 3),
        });
    }

    private Action<Delivery> NewCallback(long sentMs, int bytes, LatencyStatistics? steady) => delivery =>
    {
        lock (_gate)
        {
            if (delivery.Error is { } error)
            {
                Errors++;
                run.Error.WriteLine(sender.Describe(error).WithClass);
                return;
            }

            long nowMs = NowMs;
            int latencyMs = (int)(nowMs - sentMs);
            _total.Add(latencyMs, bytes);
            _interval.Add(latencyMs, bytes);
            steady?.Add(latencyMs, bytes);
            if (nowMs - _interval.StartMs >= _intervalMs)
            {
                run.Out.WriteLine((steady is null || _hasAnnouncedSteadyState ? "" : "In steady state.\n") + _interval.DescribeInterval(nowMs));
                _hasAnnouncedSteadyState |= steady is not null;
                _interval = new LatencyStatistics(nowMs);
            }
        }
    };
}
