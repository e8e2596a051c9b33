using Compat.Server;

return await (ToolProcess.Start(ProgramName.Read(), args) ?? BrokerProcess.RunAsync(args, Console.Out, Console.Error));
