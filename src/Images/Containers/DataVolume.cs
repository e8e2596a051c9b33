using Compat.Brokers.Configuration.Sources;

namespace Compat.Images.Containers;

/// <summary>Selects the data directory from the mounted volumes, so that the data goes where the replaced image kept it.</summary>
/// <param name="mounts">The container's mounts.</param>
/// <param name="hostName">The container's host name.</param>
/// <param name="hasData">Whether a directory has content.</param>
internal sealed class DataVolume(IReadOnlyList<Mount> mounts, string hostName, Func<string, bool> hasData)
{
    /// <summary>The image's own volume.</summary>
    public const string Own = "/var/lib/compat";

    private const string Setting = "log.dirs";
    private const string Origin = "the image";

    /// <summary>Whether <see cref="Own"/> has data that the next <c>compose down</c> would leave behind.</summary>
    public bool HasAnonymousData => hasData(Own) && Mount.Holding(Own, mounts) is { IsAnonymous: true };

    /// <summary>The setting with the data directories; null if there is none.</summary>
    public static ConfigAssignment? SettingIn(ConfigInputs inputs) => inputs.Find(Setting) ?? inputs.Find("log.dir");

    /// <summary>The inputs with a data directory.</summary>
    public ConfigInputs AddTo(ConfigInputs inputs)
    {
        ConfigInputs selected = inputs;
        if (SettingIn(inputs) is null)
        {
            selected = inputs with { File = [new(Setting, Select(), Origin), .. inputs.File] };
        }

        if (!hasData(Own) || FindMoveTarget(selected) is not null)
        {
            return selected;
        }

        // Earlier images set KAFKA_LOG_DIRS to their volume, which overrode a mounted file. Their data must still be found.
        return inputs with { Environment = [new(Setting, Own, Origin), .. inputs.Environment] };
    }

    /// <summary>The data directory of the inputs if the anonymous volume's data should move there; otherwise null.</summary>
    public string? FindMoveTarget(ConfigInputs inputs)
    {
        if (!HasAnonymousData || inputs.Find("metadata.log.dir") is not null || SettingIn(inputs) is not { } setting)
        {
            return null;
        }

        if (!setting.Value.StartsWith('/') || setting.Value.Contains(',', StringComparison.Ordinal))
        {
            return null;
        }

        // An argument may belong to a single command, and then the next start would not find the data.
        string directory = setting.Value.Trim().TrimEnd('/');
        if (inputs.Overrides.Any(argument => argument.Name == setting.Name) && directory != Select())
        {
            return null;
        }

        // Emptying the volume would also delete the content of a mount inside it.
        if (mounts.Any(mount => mount.Target.StartsWith($"{Own}/", StringComparison.Ordinal)))
        {
            return null;
        }

        return Mount.Holding(directory, mounts) is { IsInMemory: false, IsAnonymous: false, Target: not Own } ? directory : null;
    }

    /// <summary>
    /// The inputs of a tool while a move is pending, which name <see cref="Own"/>; otherwise null. A tool may have other settings than
    /// the broker, whose next start would not find the moved data.
    /// </summary>
    public ConfigInputs? KeepInPlace(ConfigInputs inputs)
    {
        if (FindMoveTarget(inputs) is not { } target || hasData(target))
        {
            return null;
        }

        return inputs with { Overrides = [.. inputs.Overrides, new(Setting, Own, Origin)] };
    }

    /// <summary>The first directory on a volume that has data already, or else the first on a volume, or else <see cref="Own"/>.</summary>
    private string Select()
    {
        string[] known =
        [
            "/var/lib/kafka/data",
            "/bitnami/kafka/data",
            // Redpanda's files have another format, so they stay untouched beside this directory.
            "/var/lib/redpanda/data/compat",
            // wurstmeister's brokers may share one volume.
            $"/kafka/kafka-logs-{hostName}",
            "/kafka/data",
            "/tmp/kraft-combined-logs",
            "/tmp/kafka-logs",
        ];
        string[] mounted = Array.FindAll(known, directory => Mount.Holding(directory, mounts) is not null);
        return mounted.FirstOrDefault(hasData) ?? mounted.FirstOrDefault() ?? Own;
    }
}
