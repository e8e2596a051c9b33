namespace Compat.Platform.Processes;

/// <summary>Prepares the process for any command. A library must not use it, because it changes the whole process.</summary>
public static class ProcessSetup
{
    /// <summary>Raises the limit of open files and prepares the console. It must run before any code uses either.</summary>
    /// <returns>An exit code if the process only had to do a task for its parent; otherwise null.</returns>
    public static int? Run(string[] arguments)
    {
        LauncherWatch.Start();
        if (!OperatingSystem.IsWindows())
        {
            OpenFiles.RaiseLimit();
            return null;
        }

        if (arguments is [ConsoleInterrupt.Option, var processId])
        {
            return ConsoleInterrupt.RunSender(processId) ? 0 : 1;
        }

        WindowsConsole.Prepare();
        return null;
    }
}
