using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Sources;
using Compat.Brokers.Hosting;
using Compat.Platform.Processes;
using Compat.Server.Settings;

namespace Compat.Tools.Tests;

/// <summary>A node with a settings file and two log directories on disk, for kafka-storage and kafka-dump-log.</summary>
internal sealed class FormattedNode : IDisposable
{
    public const string ClusterId = "q1Sh-9_ISia_zwGINzRvyQ";

    private readonly TemporaryDirectory _directory = new();
    private readonly HeldPorts _ports = new(3);

    public string Address => $"127.0.0.1:{_ports[0]}";

    public string ControllerAddress => $"127.0.0.1:{_ports[1]}";

    public string SaslAddress => $"127.0.0.1:{_ports[2]}";

    public string First => Path.Combine(_directory.Path, "disk1");

    public string Second => Path.Combine(_directory.Path, "disk2");

    public string Snapshot => Path.Combine(First, "__cluster_metadata-0", "00000000000000000000-0000000000.checkpoint");

    /// <summary>Lines that follow the common settings.</summary>
    public string MoreSettings { get; set; } = "";

    private string Settings => $"""
        process.roles=broker,controller
        node.id=3
        listeners=PLAINTEXT://{Address},CONTROLLER://{ControllerAddress},SASL_PLAINTEXT://{SaslAddress}
        listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT
        sasl.enabled.mechanisms=SCRAM-SHA-512
        controller.listener.names=CONTROLLER
        controller.quorum.bootstrap.servers={ControllerAddress}
        log.dirs={First},{Second}
        {MoreSettings}
        """;

    /// <summary>Runs a subcommand of kafka-storage with this node's settings.</summary>
    public async Task<ToolResult> StorageAsync(params string[] arguments)
    {
        using var call = new ToolCall { Files = { ["server.properties"] = Settings } };
        return await call.StartAsync(context => ToolList.Find("storage")!.RunAsync([.. arguments, "-c", "server.properties"], context with
        {
            CreateStorage = HostMachine.CreateStorage,
            ReadNodeSettings = (file, text) => NodeSettingsReader.Read(file, text, new Dictionary<string, string>()),
        }));
    }

    public Task<ToolResult> FormatAsync(params string[] arguments) => StorageAsync(["format", "-t", ClusterId, .. arguments]);

    public async Task<Broker> StartAsync()
    {
        var broker = new Broker(new BrokerOptions
        {
            Config = BrokerConfig.Load(new ConfigInputs { Host = HostMachine.DetectProfile(new Dictionary<string, string>()), File = PropertiesText.Parse(Settings, "server.properties") }),
            Storage = HostMachine.CreateStorage(),
            Time = SteadyClock.Shared,
            CreateRandom = HostMachine.CreateRandom,
            Loggers = new ListLogger(),
        });
        await broker.StartAsync().WaitAsync(Eventually.Patience);
        return broker;
    }

    public void Dispose()
    {
        _ports.Dispose();
        _directory.Dispose();
    }
}
