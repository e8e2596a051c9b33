using Compat.Sequences.Tests;
using Xunit.Runner.InProc.SystemConsole;
using Xunit.Sdk;

if (args is not ["record" or "replay", ..])
{
    return await ConsoleRunner.Run(args);
}

// As in a test, the brokers must not get the shell's KAFKA_ variables, and their internal errors fail the run.
var environment = new TestEnvironment();
await environment.StartAsync(diagnosticMessageSink: null!);
try
{
    using var errors = new UnexpectedExceptions();
    return await SequenceCommand.RunAsync(args, Console.Out);
}
catch (XunitException e)
{
    Console.Error.WriteLine($"error: {e.Message}");
    return 1;
}
finally
{
    await environment.StopAsync();
}
