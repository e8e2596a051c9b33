using Compat.Brokers.Configuration.Sources;
using Compat.Images.Commands;
using Compat.Platform.Files;

namespace Compat.Images;

/// <summary>What a start receives.</summary>
/// <param name="Given">The settings of the program's own options.</param>
/// <param name="Variables">The environment variables.</param>
public sealed record ImageInputs(ConfigInputs Given, IReadOnlyDictionary<string, string> Variables)
{
    /// <summary>The command of another image, which follows the program's own options.</summary>
    public IReadOnlyList<string> Command { get; init; } = [];

    /// <summary>Whether an option names a settings file, so that no mounted one is read.</summary>
    public bool HasOwnFile { get; init; }

    /// <summary>Mounted settings, secrets and certificates.</summary>
    public SettingFiles Files { get; init; } = new();

    /// <summary>Runs the commands in variables.</summary>
    public ImageShell Shell { get; init; } = new(TimeSpan.FromSeconds(60));
}
