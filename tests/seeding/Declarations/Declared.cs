using System.Text;
using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Sources;
using Compat.Platform.Files;
using Compat.Platform.Processes;
using Compat.Seeding.Declarations;
using Compat.Seeding.Sources;
using Compat.Wire;

namespace Compat.Seeding.Tests.Declarations;

/// <summary>Files in memory. Those whose name ends in .yaml or .json are read, and the others can be referred to.</summary>
internal sealed class Declared : SettingFiles
{
    private static readonly BrokerConfig Defaults = ConfigOf();

    public Dictionary<string, byte[]> Files { get; } = [];

    public BrokerConfig Config { get; init; } = Defaults;

    public ListLogger Log { get; } = new();

    public string this[string path] { set => Files[path] = Encoding.UTF8.GetBytes(value); }

    public static Declared Yaml(string text) => new() { ["a.yaml"] = text };

    public static BrokerConfig ConfigOf(params string[] settings) => BrokerConfig.Load(new ConfigInputs
    {
        Host = new HostProfile(false, "/data"),
        Overrides = [.. settings.Prepend("listeners=PLAINTEXT://127.0.0.1:0").Select(line => line.Split('=', 2)).Select(pair => new ConfigAssignment(pair[0], pair[1], "test"))],
    });

    public SeedContext ContextOf(BrokerConfig config) => new(config, 1, true, this, TimeProvider.System, Log);

    public DeclarationSet Read() => DeclarationFiles.Read(
        [.. Files.Where(file => Path.GetExtension(file.Key) is ".yaml" or ".json").Select(file => new SeedFile(file.Key, SeedKind.Declarations, "", () => new MemoryStream(file.Value)))],
        ContextOf(Config),
        CancellationToken.None);

    public string[] Topics() =>
        [.. Read().Topics.Select(topic => string.Join(' ', [topic.Name, $"{topic.Partitions}", $"{topic.Replicas}", .. topic.Configs.Select(pair => $"{pair.Key}={pair.Value}").Order()]))];

    public string[] Acls() => [.. Read().Acls.Select(acl => acl.Rule).Select(rule =>
        $"{rule.Principal}{(rule.Host == "*" ? "" : $"@{rule.Host}")} {(rule.PermissionType == 3 ? "" : "not ")}{(rule.Operation == 2 ? "All" : (AclOperation)rule.Operation)} "
        + $"{(AclResourceType)rule.ResourceType} {rule.ResourceName}{(rule.ResourcePatternType == (sbyte)AclPatternType.Prefixed ? "..." : "")}")];

    public string Error() => Assert.Throws<SeedException>(() => new DeclarationSource(Read(), ContextOf(Config))).Message;

    public override bool Exists(string path) => Files.ContainsKey(path);

    public override byte[] Read(string path) => Files.GetValueOrDefault(path) ?? throw new IOException($"{path}: there is no such file");
}
