using Compat.Checking.Applications;
using Compat.Operations.Records;
using Compat.Operations.Repeating;
using Compat.Platform.Files;
using Compat.Platform.Processes;

namespace Compat.Checking.Sending;

/// <summary>Runs the command of <c>--send</c> with a sample's value as its standard input.</summary>
internal sealed class CommandCaller(string line, IReadOnlyDictionary<string, string> variables, string folder) : ICaller
{
    private readonly IStorage _storage = HostMachine.CreateStorage();

    public Task<bool?> ProbeAsync(CancellationToken cancellation) => Task.FromResult<bool?>(null);

    public async Task<CallResult> CallAsync(RecordLine sample, Placeholders values, CancellationToken cancellation)
    {
        // The run deletes the folder.
        string file = Path.Combine(folder, Path.GetRandomFileName());
        _storage.WriteAllBytes(file, (sample.Value.Bytes ?? default).Span, flush: false);
        ChildCommand command = ChildCommand.InShell(line, file) with { Variables = variables, Streams = ChildStreams.Captured };
        await using var process = ProcessTree.Start(command);
        var log = new CapturedText();
        Task reading = Task.WhenAll(log.ReadAsync(process.Output), log.ReadAsync(process.Error));
        int exitCode = await process.Exited.WaitAsync(cancellation);
        if (exitCode == 0)
        {
            return new CallResult(CallOutcome.Accepted, "was accepted");
        }

        await reading.WaitAsync(cancellation);
        string said = CapturedText.LastLines(log.ToString(), 1) is [var last] ? $" ({last})" : "";
        return new CallResult(CallOutcome.Unknown, $"ended with exit code {exitCode}{said}");
    }

    public void Dispose()
    {
        // Each call ends its own processes.
    }
}
