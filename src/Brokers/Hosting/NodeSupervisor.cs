using Compat.Platform;
using Compat.Platform.Background;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Hosting;

/// <summary>Logs the failures of one node's background work, and holds its fatal error.</summary>
internal sealed partial class NodeSupervisor(TimeProvider time, ILoggerFactory loggers) : ISupervisor
{
    private readonly TaskCompletionSource<Exception> _fatal = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Dictionary<string, RepeatedFailure> _failuresByName = [];
    private volatile bool _isStopping;

    /// <summary>Completes with the cause of a fatal error.</summary>
    public Task<Exception> Fatal => _fatal.Task;

    /// <summary>Returns options whose clocks report to a new supervisor.</summary>
    public static BrokerOptions AddTo(BrokerOptions options)
    {
        var supervisor = new NodeSupervisor(options.Time, options.Loggers);
        return options with
        {
            Supervisor = supervisor,
            Time = new SupervisedTime(options.Time, supervisor),
            GroupTime = options.GroupTime is { } groupTime ? new SupervisedTime(groupTime, supervisor) : null,
        };
    }

    /// <summary>From now on, work may be cancelled or find its objects disposed.</summary>
    public void OnStopping() => _isStopping = true;

    /// <summary>Reports a fatal error. An internal error is logged here, because not every host watches <see cref="Fatal"/>.</summary>
    public void Fail(Exception cause)
    {
        if (InternalErrors.Includes(cause))
        {
            Log("node", OnFailure.StopNode, cause);
        }

        _fatal.TrySetResult(cause);
    }

    public void Report(string name, OnFailure onFailure, Exception exception)
    {
        if (_isStopping && exception is ObjectDisposedException or OperationCanceledException)
        {
            return;
        }

        if (onFailure != OnFailure.StopNode)
        {
            Log(name, onFailure, exception);
            return;
        }

        // Such work must handle disk errors and closed logs itself, so an exception of any type is an internal error.
        var cause = new InvalidOperationException($"Background work '{name}' did not handle an exception.", exception);
        Log(name, onFailure, cause);
        _fatal.TrySetResult(cause);
    }

    private static string Describe(OnFailure onFailure) => onFailure switch
    {
        OnFailure.Retry => "retrying",
        OnFailure.StopNode => "the node cannot continue",
        _ => "the node continues",
    };

    private void Log(string name, OnFailure onFailure, Exception exception)
    {
        try
        {
            if (FailuresOf(name).ShouldLog($"{exception.GetType()}: {exception.Message}"))
            {
                LogFailed(loggers.CreateLogger<Broker>(), name, Describe(onFailure), exception);
            }
        }
        catch (OutOfMemoryException)
        {
            // The retry or the stop must happen even without memory for a log line.
        }
    }

    private RepeatedFailure FailuresOf(string name)
    {
        lock (_failuresByName)
        {
            _failuresByName.TryAdd(name, new RepeatedFailure(time));
            return _failuresByName[name];
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "Background work '{Name}' failed; {Consequence}")]
    private static partial void LogFailed(ILogger logger, string name, string consequence, Exception exception);
}
