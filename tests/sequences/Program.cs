using Compat.Sequences.Tests;
using Xunit.Runner.InProc.SystemConsole;

return args is ["record" or "replay", ..] ? await SequenceCommand.RunAsync(args, Console.Out) : await ConsoleRunner.Run(args);
