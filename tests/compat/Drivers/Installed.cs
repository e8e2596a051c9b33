using System.Collections.Concurrent;
using System.ComponentModel;

namespace Compat.Clients.Tests.Drivers;

/// <summary>Finds out once a run whether a client is installed, by starting its driver.</summary>
internal static class Installed
{
    /// <summary>Nobody listens there; a driver connects only when it is told to do something.</summary>
    private const string Nowhere = "127.0.0.1:1";

    private static readonly ConcurrentDictionary<string, Lazy<Task<string?>>> Problems = [];

    /// <summary>Returns the driver's command, or ends the test as <see cref="Programs.Missing"/> does.</summary>
    public static async Task<(string File, string[] Arguments)> RequireAsync(ClientKind kind)
    {
        (string File, string[] Arguments) command = await kind.CommandAsync();
        if (await Problems.GetOrAdd(kind.Name, _ => new(() => FindProblemAsync(kind, command))).Value is { } problem)
        {
            // The build provides this client, so it is never optional.
            Assert.False(kind == ClientKinds.Dotnet, problem);
            Programs.Missing(kind.Name, problem);
        }

        return command;
    }

    private static async Task<string?> FindProblemAsync(ClientKind kind, (string File, string[] Arguments) command)
    {
        if (!Programs.IsInstalled(command.File))
        {
            return $"{command.File} is not installed";
        }

        try
        {
            await using ClientProcess client = await ClientProcess.StartAsync(kind, command, Nowhere);
            bool isExpected = client.Version.StartsWith(kind.VersionPrefix, StringComparison.Ordinal);
            return isExpected ? null : $"the tests are for {kind.VersionPrefix}, but {client.Version} is installed";
        }
        catch (Exception exception) when (exception is InvalidOperationException or Win32Exception)
        {
            return exception.Message;
        }
    }
}
