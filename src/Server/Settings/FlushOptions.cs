using Compat.Brokers.Configuration.Sources;
using Compat.Server.Commands;

namespace Compat.Server.Settings;

/// <summary>The options that decide whether a response waits for a flush.</summary>
internal static class FlushOptions
{
    /// <summary>Applies <c>--ephemeral</c> as a default, and <c>--durable</c> or <c>--no-flush</c> as an override, which wins over files and the environment.</summary>
    /// <exception cref="FormatException">Another override contradicts the option.</exception>
    public static ConfigInputs Apply(ConfigInputs inputs, CommandLine line) => line switch
    {
        { IsDurable: true } => Override(inputs, "--durable", BrokerDefaults.FlushEachRecord),
        { SkipsFlushes: true } => Override(inputs, "--no-flush", BrokerDefaults.FlushNever),
        _ => inputs with { IsDataDisposable = line.IsEphemeral },
    };

    private static ConfigInputs Override(ConfigInputs inputs, string option, string value)
    {
        const string Setting = BrokerDefaults.FlushSetting;
        if (inputs.Overrides.LastOrDefault(assignment => assignment.Name == Setting) is { } given && given.Value.Trim() != value)
        {
            throw new FormatException($"{option} means {Setting}={value}, but {given.Origin} sets it to {given.Value}; remove one of them");
        }

        return inputs with { Overrides = [.. inputs.Overrides, new ConfigAssignment(Setting, value, option)] };
    }
}
