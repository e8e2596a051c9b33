using System.Runtime.InteropServices;
using Compat.Platform.Processes;
using Microsoft.Extensions.Hosting;

namespace Compat.Server.Machine;

/// <summary>
/// Handles the process's signals. SIGTERM, SIGINT (Ctrl+C) and SIGHUP (a closed terminal) start the same clean shutdown, and
/// repeated signals have no further effect. As in Java, SIGQUIT (Ctrl+\) only reports the process's state. On Windows, SIGINT is
/// Ctrl+C, SIGHUP is a closed console or a logoff, SIGTERM is a system shutdown, and SIGQUIT is Ctrl+Break.
/// </summary>
internal sealed class SignalLifetime(IHostApplicationLifetime application) : IHostLifetime, IDisposable
{
    private readonly List<PosixSignalRegistration> _registrations = [];
    private volatile bool _isAwaitedByWindows;

    /// <summary>Raised at SIGQUIT.</summary>
    public event Action? Asked;

    /// <inheritdoc/>
    public Task WaitForStartAsync(CancellationToken cancellationToken)
    {
        foreach (PosixSignal signal in (PosixSignal[])[PosixSignal.SIGTERM, PosixSignal.SIGINT, PosixSignal.SIGHUP])
        {
            Handle(signal, application.StopApplication);
        }

        Handle(PosixSignal.SIGQUIT, () => Asked?.Invoke());
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public void Dispose()
    {
        // Windows cannot unregister a handler while one is running.
        if (!_isAwaitedByWindows)
        {
            _registrations.ForEach(registration => registration.Dispose());
        }
    }

    private void Handle(PosixSignal signal, Action action) => _registrations.Add(PosixSignalRegistration.Create(signal, context =>
    {
        // Otherwise the runtime ends the process when the handler returns.
        context.Cancel = true;
        _isAwaitedByWindows |= ThisProgram.EndsAfterHandlerOf(signal);
        action();
        if (_isAwaitedByWindows)
        {
            // Windows ends the process when the handler returns, or after five seconds. The shutdown exits before that.
            new ManualResetEventSlim().Wait();
        }
    }));
}
