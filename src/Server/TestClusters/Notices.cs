using System.Text;
using Compat.Brokers.Logging;
using Compat.Platform.Processes;

namespace Compat.Server.TestClusters;

/// <summary>Lines on standard error. The Console class would change the mode of a terminal that belongs to the user's command.</summary>
internal static class Notices
{
    public static void WriteAll(IEnumerable<string> messages)
    {
        foreach (string message in messages)
        {
            Write(message);
        }
    }

    public static void Write(string message) => WriteAs("compat", message);

    public static void WriteAs(string command, string message)
    {
        try
        {
            StandardStream.Open(2).Write(Encoding.UTF8.GetBytes($"{command}: {LogText.Escape(message)}{Environment.NewLine}"));
        }
        catch (IOException)
        {
            // A closed standard error must not change the exit code.
        }
    }
}
