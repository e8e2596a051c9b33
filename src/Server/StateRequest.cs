using Compat.Seeding.Saving;
using Compat.Wire.Records;

namespace Compat.Server;

/// <summary>What <c>compat save</c> or <c>compat restore</c> asks for.</summary>
/// <param name="Mode">The kind of restore; null for a save.</param>
/// <param name="Compression">The compression of a save.</param>
/// <param name="WithPasswords">Whether a save has the SCRAM credentials.</param>
/// <param name="Name">The file's name in error messages.</param>
internal sealed record StateRequest(RestoreMode? Mode, CompressionType Compression, bool WithPasswords, string Name)
{
    /// <summary>The first character of a response that reports success. The rest is a summary and a line for each warning.</summary>
    public const char Done = '+';

    /// <summary>The first character of a response whose rest is an error.</summary>
    public const char Failed = '-';

    /// <summary>Reads what <see cref="Encode"/> has written.</summary>
    /// <exception cref="IOException">It comes from another release.</exception>
    public static StateRequest Decode(string text) =>
        text is ['1', var mode and ('s' or (>= '0' and <= '2')), var compression and ('0' or '1' or '4'), var passwords and ('0' or '1'), .. var name]
            ? new StateRequest(mode == 's' ? null : (RestoreMode)(mode - '0'), (CompressionType)(compression - '0'), passwords == '1', name)
            : throw new IOException("The broker does not know this request. Use the command of the broker's release.");

    /// <summary>The format's number, one character for each option, and the name.</summary>
    public string Encode() => $"1{(Mode is { } mode ? $"{(int)mode}" : "s")}{(int)Compression}{(WithPasswords ? 1 : 0)}{Name}";
}
