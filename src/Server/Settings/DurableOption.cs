using Compat.Brokers.Configuration.Sources;

namespace Compat.Server.Settings;

/// <summary>The setting that <c>--durable</c> stands for.</summary>
internal static class DurableOption
{
    private const string Setting = "log.flush.interval.messages";
    private const string EachRecord = "1";

    /// <summary>Adds the setting as an override, which wins over files and the environment.</summary>
    /// <exception cref="FormatException">Another override contradicts it.</exception>
    public static ConfigInputs Apply(ConfigInputs inputs)
    {
        if (inputs.Overrides.LastOrDefault(assignment => assignment.Name == Setting) is { } given && given.Value.Trim() != EachRecord)
        {
            throw new FormatException($"--durable means {Setting}={EachRecord}, but {given.Origin} sets it to {given.Value}; remove one of them");
        }

        return inputs with { Overrides = [.. inputs.Overrides, new ConfigAssignment(Setting, EachRecord, "--durable")] };
    }
}
