using System.Net;
using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Sources;
using Compat.Images.Commands;
using Compat.Platform.Files;
using Compat.Platform.Network;
using Compat.Platform.Processes;

namespace Compat.Images.Tests.Dialects;

/// <summary>A service of a compose file, on a machine without a shell or a name server.</summary>
/// <param name="variables">Its environment, as NAME=VALUE.</param>
internal sealed class Service(params string[] variables)
{
    public string[] Command { get; init; } = [];

    public string[] Overrides { get; init; } = [];

    public bool IsContainer { get; init; } = true;

    public Dictionary<string, string> Mounted { get; } = [];

    /// <summary>What shell commands print. Other commands fail.</summary>
    public Dictionary<string, string> Outputs { get; } = [];

    public List<string> Executed { get; } = [];

    public ImageSettings Image => field ??= new ImageSettings(new ImageInputs(
        new ConfigInputs { Host = new HostProfile(IsContainer, "/data") { Names = new Names() }, Overrides = OverrideSource.Parse(Overrides) },
        variables.Select(variable => variable.Split('=', 2)).ToDictionary(parts => parts[0], parts => parts[1]))
    {
        Command = Command,
        Files = new Files(Mounted),
        Shell = new Shell(this),
    });

    /// <summary>The settings as the broker validates them.</summary>
    public BrokerConfig Config => BrokerConfig.Load(Image.Inputs);

    /// <summary>All lines that the start logs about its settings.</summary>
    public string[] Lines => [.. Image.Notes, .. Image.Warnings, .. Config.Warnings];

    public string Refusal => Assert.ThrowsAny<FormatException>(() => Config).Message;

    public string? this[string setting] => Image.Inputs.Find(setting)?.Value;

    /// <summary>Asserts that the broker accepts the settings, and that they have these NAME=VALUE entries.</summary>
    public void Has(params string[] settings)
    {
        IReadOnlyDictionary<string, string> values = Config.Static;
        Assert.Equal(settings, settings.Select(setting => setting.Split('=')[0]).Select(name => $"{name}={values.GetValueOrDefault(name)}"));
    }

    private sealed class Files(Dictionary<string, string> mounted) : SettingFiles
    {
        public override bool Exists(string path) => mounted.ContainsKey(path);

        public override byte[] Read(string path) =>
            System.Text.Encoding.UTF8.GetBytes(mounted.GetValueOrDefault(path) ?? throw new IOException($"{path}: there is no such file"));
    }

    private sealed class Shell(Service service) : ImageShell(TimeSpan.Zero)
    {
        public override string Read(string command)
        {
            service.Executed.Add(command);
            return service.Outputs.GetValueOrDefault(command) ?? throw new IOException("its exit code was 127");
        }

        public override void Run(string command) => Read(command);
    }

    private sealed class Names : IHostNames
    {
        public IReadOnlyList<IPAddress> Resolve(string host) => host == "unknown" ? [] : [IPAddress.Parse("192.0.2.1")];

        public bool IsLocal(IPAddress address) => false;
    }
}
