using Compat.Platform.Processes;
using Compat.Platform.Shells;
using Compat.Server;
using Compat.Server.Commands;

if (ProcessSetup.Run(args) is { } exitCode)
{
    return exitCode;
}

// Only send takes JSON values. In Kafka's tools, quotation marks inside brackets belong to the shell.
if (args is ["send", ..])
{
    args = WindowsCommandLine.RestoreJson(args);
}

if (SingleQuotes.FindWarning(args) is { } warning)
{
    BrokerProcess.Complain(Console.Error, warning);
}

string name = ThisProgram.ReadName();
return await (ToolProcess.StartByName(name, args) ?? RunCommandAsync(ProgramName.WithCommand(name, args)));

static async Task<int> RunCommandAsync(string[] typed)
{
    string[] arguments = ProgramHelp.ExpandAliases(typed);
    return await (ToolProcess.StartByCommand(arguments, isHelp: typed is ["help", ..])
        ?? BrokerProcess.RunAsync(arguments, Console.Out, Console.Error));
}
