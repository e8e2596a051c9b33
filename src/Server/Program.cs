using Compat.Server;

string name = ProgramName.Read();
return await (ToolProcess.Start(name, args) ?? BrokerProcess.RunAsync(ProgramName.WithCommand(name, args), Console.Out, Console.Error));
