using System.Runtime.InteropServices;
using Billing;

string servers = Environment.GetEnvironmentVariable("KAFKA_BOOTSTRAP_SERVERS") ?? "localhost:9092";
using var stopping = new CancellationTokenSource();
using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);

await (args is ["corrected"] ? CorrectedWorker.RunAsync(servers, stopping.Token) : DefaultWorker.RunAsync(servers, stopping.Token));

void Stop(PosixSignalContext signal)
{
    signal.Cancel = true;
    stopping.Cancel();
}
