using System.Runtime.InteropServices;
using Compat.Platform.Processes;

namespace Compat.Server.TestClusters;

/// <summary>Passes the signals that would end this process to a command.</summary>
internal sealed class SignalForwarder : IDisposable
{
    private readonly Lock _lock = new();
    private readonly PosixSignalRegistration[] _registrations;
    private ProcessTree? _tree;
    private volatile bool _hasForwarded;

    public SignalForwarder() => _registrations =
    [
        PosixSignalRegistration.Create(PosixSignal.SIGHUP, context => Forward(context, ChildSignal.Hangup)),
        PosixSignalRegistration.Create(PosixSignal.SIGINT, context => Forward(context, ChildSignal.Interrupt)),
        PosixSignalRegistration.Create(PosixSignal.SIGQUIT, context => Forward(context, ChildSignal.Quit)),
        PosixSignalRegistration.Create(PosixSignal.SIGTERM, context => Forward(context, ChildSignal.Terminate)),
    ];

    /// <summary>Whether the command has got a signal, from here or from the keyboard.</summary>
    public bool HasForwarded => _hasForwarded;

    /// <summary>Starts the command. A signal during the start waits for it, and an earlier one ends this process.</summary>
    public ProcessTree Start(ChildCommand command)
    {
        lock (_lock)
        {
            _tree = ProcessTree.Start(command);
            return _tree;
        }
    }

    public void Dispose() => Array.ForEach(_registrations, registration => registration.Dispose());

    private void Forward(PosixSignalContext context, ChildSignal signal)
    {
        lock (_lock)
        {
            if (_tree is null)
            {
                return;
            }

            context.Cancel = true;
            _hasForwarded = true;
            bool isFromKeyboard = signal is ChildSignal.Interrupt or ChildSignal.Quit && _tree.GetsKeyboardSignals;
            if (!isFromKeyboard)
            {
                _tree.Signal(signal);
            }
        }
    }
}
