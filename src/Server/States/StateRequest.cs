using Compat.Seeding.Saving;
using Compat.Wire.Records;

namespace Compat.Server.States;

/// <summary>What <c>compat save</c> or <c>compat restore</c> asks for.</summary>
/// <param name="Mode">The kind of restore; null for a save.</param>
/// <param name="Options">The options of a save. A restore uses <see cref="SaveOptions.AllowsIncomplete"/> for its undo file.</param>
/// <param name="Name">The file's name in error messages.</param>
internal sealed record StateRequest(RestoreMode? Mode, SaveOptions Options, string Name)
{
    /// <summary>The first character of a response that reports success. The rest is a summary and a line for each warning.</summary>
    public const char Done = '+';

    /// <summary>Replaces <see cref="Done"/> if a restore has left something out.</summary>
    public const char Partial = '!';

    /// <summary>The first character of a response whose rest is an error.</summary>
    public const char Failed = '-';

    /// <summary>The first character of a response of a node with peers in other processes. The rest is its address.</summary>
    public const char HasOtherNodes = '>';

    private const int PasswordsFlag = 1;
    private const int IncompleteFlag = 2;

    /// <summary>Reads what <see cref="Encode"/> has written.</summary>
    /// <exception cref="IOException">It comes from another release.</exception>
    public static StateRequest Decode(string text)
    {
        if (text is not ['1', 's' or (>= '0' and <= '2'), '0' or '1' or '4', >= '0' and <= '3', .. var name])
        {
            throw new IOException("The broker does not know this request. Use the command of the broker's release.");
        }

        RestoreMode? mode = text[1] == 's' ? null : (RestoreMode)(text[1] - '0');
        var compression = (CompressionType)(text[2] - '0');
        int flags = text[3] - '0';
        return new StateRequest(mode, new SaveOptions(compression, (flags & PasswordsFlag) != 0, (flags & IncompleteFlag) != 0), name);
    }

    /// <summary>The format's number, one character each for the mode, the compression and the flags, and the name.</summary>
    public string Encode()
    {
        string mode = Mode is null ? "s" : $"{(int)Mode}";
        int flags = (Options.WithPasswords ? PasswordsFlag : 0) | (Options.AllowsIncomplete ? IncompleteFlag : 0);
        return $"1{mode}{(int)Options.Compression}{flags}{Name}";
    }
}
