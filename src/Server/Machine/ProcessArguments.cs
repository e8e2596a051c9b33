using System.Globalization;
using System.Text;
using Compat.Brokers.Configuration.Sources;
using Compat.Platform;
using Compat.Platform.Processes;

namespace Compat.Server.Machine;

/// <summary>Hides passwords from the process list on Linux, which reads the arguments from the memory of the process.</summary>
internal static class ProcessArguments
{
    // The fields arg_start and arg_end of proc_pid_stat(5), counted from the one that follows the program's name.
    private const int StartField = 45;
    private const int EndField = 46;

    /// <summary>Overwrites the passwords of <c>--user</c> and the values of secret settings in <c>--override</c> with asterisks.</summary>
    public static void HideSecrets()
    {
        Span<byte> memory = Capabilities.CanRewriteArguments ? FindArguments() : default;
        string previous = "";
        foreach (Range range in ((ReadOnlySpan<byte>)memory).Split((byte)0))
        {
            Span<byte> argument = memory[range];
            string text = Encoding.Latin1.GetString(argument);
            string[] option = previous is "--user" or "--override" ? [previous, text] : text.Split('=', 2);
            argument[^(option is [var name, var value] ? SecretLength(name, value) : 0)..].Fill((byte)'*');
            previous = text;
        }
    }

    /// <summary>The number of characters at the end of an option's value that are secret.</summary>
    private static int SecretLength(string option, string value) => option switch
    {
        "--user" => value.Length - value.IndexOf(':', StringComparison.Ordinal) - 1,
        "--override" when value.Split('=', 2) is [var name, var secret] && new ConfigAssignment(name.Trim(), secret, option).IsSecret => secret.Length,
        _ => 0,
    };

    /// <summary>The memory of the arguments; empty where the kernel does not report it, as in some sandboxes and emulators.</summary>
    private static unsafe Span<byte> FindArguments()
    {
        try
        {
            string status = Encoding.Latin1.GetString(HostMachine.ReadFile("process status", "/proc/self/stat"));
            string[] fields = status[(status.LastIndexOf(')') + 1)..].Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
            return fields.Length > EndField
                && nuint.TryParse(fields[StartField], CultureInfo.InvariantCulture, out nuint start)
                && nuint.TryParse(fields[EndField], CultureInfo.InvariantCulture, out nuint end)
                && start > 0 && end > start
                ? new Span<byte>((void*)start, (int)(end - start))
                : default;
        }
        catch (IOException)
        {
            // Without /proc there is no process list either.
            return default;
        }
    }
}
