using System.Runtime.CompilerServices;
using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Sources;
using Compat.Images;
using Compat.Platform.Processes;

namespace Compat.Brokers.Tests.Configuration;

/// <summary>Configurations as tests write them.</summary>
internal static class TestConfig
{
    public static HostProfile Machine { get; } = new(IsContainer: false, DataDirectory: "/home/me/data");

    public static HostProfile Container { get; } = new(IsContainer: true, DataDirectory: "/data");

    public static BrokerConfig Load(params string[] overrides) =>
        BrokerConfig.Load(new ConfigInputs { Host = Machine, Overrides = OverrideSource.Parse(overrides) });

    public static BrokerConfig LoadFile(string text, HostProfile? host = null) =>
        BrokerConfig.Load(new ConfigInputs { Host = host ?? Machine, File = PropertiesText.Parse(text, "server.properties") });

    /// <summary>The settings that a page of docs/ shows, each block as a file of its own.</summary>
    public static string[] BlocksOf(string page, [CallerFilePath] string here = "")
    {
        string text = File.ReadAllText(Path.Combine(Path.GetDirectoryName(here)!, "../../../docs", page)).ReplaceLineEndings("\n");
        return [.. text.Split("```properties\n").Skip(1).Select(block => block[..block.IndexOf("```", StringComparison.Ordinal)])];
    }

    public static BrokerConfig LoadEnvironment(params (string Name, string Value)[] variables) =>
        BrokerConfig.Load(WithEnvironment(new ConfigInputs { Host = Container }, variables));

    public static ConfigInputs WithEnvironment(ConfigInputs inputs, params (string Name, string Value)[] variables) =>
        new ImageSettings(new ImageInputs(inputs, variables.ToDictionary(variable => variable.Name, variable => variable.Value)) { HasOwnFile = true }).Inputs;
}
