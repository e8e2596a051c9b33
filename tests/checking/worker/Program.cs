using System.Runtime.InteropServices;
using Compat.CheckedWorker;

using var stopping = new CancellationTokenSource();
using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);

try
{
    using var worker = new Worker(args, stopping.Token);
    worker.Run();
    return 0;
}
catch (Exception e)
{
    Console.Error.WriteLine(e);
    return 1;
}

void Stop(PosixSignalContext signal)
{
    signal.Cancel = true;
    stopping.Cancel();
}
