namespace Compat.Platform.Files;

/// <summary>
/// Adds the prefix that makes Windows use a path verbatim. Without it, the directory of a topic named <c>con.events</c> would be
/// the console device. The runtime adds the prefix by itself to paths of 260 characters or more.
/// </summary>
internal static class WindowsPath
{
    private const string Verbatim = @"\\?\";
    private const string VerbatimShare = @"\\?\UNC\";

    private static readonly string[] Devices = ["con", "prn", "aux", "nul", "conin$", "conout$", .. Numbered("com"), .. Numbered("lpt")];

    /// <summary>The path, with the prefix if one of its names needs it.</summary>
    public static string Of(string path)
    {
        if (path.StartsWith(Verbatim, StringComparison.Ordinal) || !HasDeviceName(path))
        {
            return path;
        }

        // The part with a device name must not pass through GetFullPath, which would resolve it to the device.
        string usual = path;
        while (HasDeviceName(usual))
        {
            usual = Path.GetDirectoryName(usual) ?? "";
        }

        string rest = path[usual.Length..].Replace(Path.AltDirectorySeparatorChar, Path.DirectorySeparatorChar).TrimStart(Path.DirectorySeparatorChar);
        string full = Path.Combine(Path.GetFullPath(usual.Length == 0 ? "." : usual), rest);
        return full.StartsWith(@"\\", StringComparison.Ordinal) ? VerbatimShare + full[2..] : Verbatim + full;
    }

    /// <summary>Whether a file or directory of this name would be a device. Only the part before the first dot counts.</summary>
    public static bool IsDevice(ReadOnlySpan<char> name)
    {
        int dot = name.IndexOf('.');
        ReadOnlySpan<char> stem = (dot < 0 ? name : name[..dot]).TrimEnd(' ');
        foreach (string device in Devices)
        {
            if (stem.Equals(device, StringComparison.OrdinalIgnoreCase))
            {
                return true;
            }
        }

        return false;
    }

    private static bool HasDeviceName(ReadOnlySpan<char> path)
    {
        while (!path.IsEmpty)
        {
            int separator = path.LastIndexOfAny(Path.DirectorySeparatorChar, Path.AltDirectorySeparatorChar);
            if (IsDevice(path[(separator + 1)..]))
            {
                return true;
            }

            path = separator < 0 ? [] : path[..separator];
        }

        return false;
    }

    // The superscript digits count as digits.
    private static IEnumerable<string> Numbered(string port) => "123456789\u00b9\u00b2\u00b3".Select(digit => port + digit);
}
