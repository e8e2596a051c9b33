using Compat.Text.Settings;
using static Compat.Text.Settings.ConfigRule;

#pragma warning disable CS1591 // A setting has its description in its declaration.

namespace Compat.Brokers.Configuration;

/// <summary>The settings of the web console.</summary>
public sealed class ConsoleConfig(SettingReader read)
{
    public const string AccessSetting = "console.access";

    public const string HostsSetting = "console.hosts";

    private readonly string _access = read.Text(AccessSetting, "write", OneOf("write", "read", "off"),
        "What the web console on the client listeners allows: write, read or off. Its users and ACLs are those of the listener.")!;

    public IReadOnlyList<string> Hosts { get; } = read.List(HostsSetting, "", null,
        "Further host names by which browsers reach the web console, the schema registry and metrics.port, such as that of a proxy. IP addresses, local names and advertised hosts need no entry. * allows every name.");

    public bool IsOn => _access != "off";

    public bool AllowsChanges => _access == "write";
}
