using Compat.Testing.Tests.Flakes;
using Xunit.Runner.InProc.SystemConsole;

return args switch
{
    [FlakeCommand.Name, .. string[] rest] => await FlakeCommand.RunAsync(rest, Console.Out, Console.Error),
    _ => await ConsoleRunner.Run(args),
};
