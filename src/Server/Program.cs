using Compat.Server;
using Compat.Server.Commands;

string name = ProgramName.Read();
return await (ToolProcess.StartByName(name, args) ?? RunCommandAsync(ProgramName.WithCommand(name, args)));

static async Task<int> RunCommandAsync(string[] typed)
{
    string[] arguments = ProgramHelp.ExpandAliases(typed);
    return await (ToolProcess.StartByCommand(arguments, isHelp: typed is ["help", ..])
        ?? BrokerProcess.RunAsync(arguments, Console.Out, Console.Error));
}
