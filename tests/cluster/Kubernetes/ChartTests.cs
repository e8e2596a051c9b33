using Compat.Cluster.Tests.Workloads;
using Compat.Server.Tests.Hosting;
using Confluent.Kafka;

namespace Compat.Cluster.Tests.Kubernetes;

/// <summary>The life of a release, beside Confluent.Kafka clients that count records.</summary>
[Trait("Needs", "Kubernetes")]
public class ChartTests(ITestOutputHelper output)
{
    private const string Three = "--set=replicas=3";

    [Fact]
    public async Task Three_secured_nodes_refuse_and_lose_no_record_in_a_rollout()
    {
        await using Release release = await Release.CreateAsync();
        await release.HelmAsync("lint", "--strict", Release.Chart);
        await release.InstallAsync([Three, RefusalCounter.Values, .. Release.Secured]);
        Dictionary<string, string> login = await release.LogInAsync();
        await using Workload workload = await release.StartWorkloadAsync(login);
        await using var counter = new RefusalCounter(release.Bootstrap, login);

        await release.RestartAsync();

        await release.TestAsync();
        counter.AssertNoRefusal();
        await FinishAsync(workload);
    }

    [Fact]
    [Trait("Runs", "Weekly")]
    public async Task One_broker_serves_records_schemas_and_the_console_through_a_forward()
    {
        await using Release release = await Release.CreateAsync();
        await release.InstallAsync("--set=image.tag=latest");
        using var forward = ServerProcess.StartCommand([.. release.Kubectl, "port-forward", "compat-0", "9092:9094", "8081"]);
        await forward.UntilAsync(() => forward.Output.Any(line => line.EndsWith("8081", StringComparison.Ordinal)), "the forwards");
        using var http = new HttpClient();

        Assert.Equal("[]", await http.GetStringAsync(new Uri("http://localhost:8081/subjects")));
        Assert.Contains("<title>", await http.GetStringAsync(new Uri("http://localhost:9092")), StringComparison.Ordinal);
        await using Workload workload = await release.StartWorkloadAsync([], "localhost:9092");
        await FinishAsync(workload);
        await release.TestAsync();
        Assert.Contains("compat save", await release.RefuseUpgradeAsync(Three), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Runs", "Weekly")]
    public async Task One_secured_broker_keeps_its_records_and_passwords_through_a_reinstallation()
    {
        await using Release release = await Release.CreateAsync();
        string[] values = ["--set=external.type=NodePort,external.hosts={10.50.0.1},podSecurityContext.runAsUser=4711", .. Release.Secured];
        await release.InstallAsync(values);
        await using Workload workload = await release.StartWorkloadAsync(await release.LogInAsync(), "10.50.0.1:30092");

        await release.HelmAsync("uninstall", "compat", "--wait");
        await release.InstallAsync(values);

        await FinishAsync(workload);
        await release.HelmAsync("upgrade", "compat", Release.Chart, "--set=secure=true,image.tag=minimal,podSecurityContext.runAsUser=4711", "--wait");
        Assert.DoesNotContain("shop", await release.RunAsync(release.Tool("acls", "--list", "-b", "9092")), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Runs", "Weekly")]
    public async Task A_cluster_survives_a_deleted_volume_and_the_deletion_of_all_pods()
    {
        await using Release release = await Release.CreateAsync();
        await release.InstallAsync([Three, RefusalCounter.Values, .. Release.Secured]);
        Dictionary<string, string> login = await release.LogInAsync();
        await using Workload workload = await release.StartWorkloadAsync(login);
        await release.RunAsync(
            [.. release.Kubectl, "exec", "compat-0", "--", "kafka-producer-perf-test", "--topic=probes", "--num-records=3000", "--record-size=100000", "--throughput=-1",
                "--bootstrap-server=localhost:9092", "--command-config=/etc/compat/admin.properties"]);

        // The rollout begins with this pod, and must wait until it has copied everything.
        await using (var counter = new RefusalCounter(release.Bootstrap, login))
        {
            await release.KubectlAsync("delete", "persistentvolumeclaim/data-compat-2", "--wait=false");
            await release.RestartAsync();
            counter.AssertNoRefusal();
        }

        await release.KubectlAsync("delete", "pods", "--all");
        await workload.ProgressAsync();
        await release.TestAsync();
        await FinishAsync(workload);
        Assert.Equal("0 0 0", await release.KubectlAsync("get", "pods", "--selector=app.kubernetes.io/component=broker", "--output=jsonpath={..restartCount}"));
    }

    [Fact]
    [Trait("Runs", "Weekly")]
    public async Task A_cluster_grows_and_shrinks_without_losing_a_replica()
    {
        await using Release release = await Release.CreateAsync();
        await release.InstallAsync([Three, .. Release.Secured]);
        Dictionary<string, string> login = await release.LogInAsync();
        await using Workload workload = await release.StartWorkloadAsync(login);

        await release.UpgradeAsync("--set=replicas=4");
        Assert.Equal([6, 6, 6, 6], CountInSync(release, login));
        await release.UpgradeAsync(Three);
        Assert.Equal([8, 8, 8], CountInSync(release, login));

        await release.TestAsync();
        Assert.Contains("at least the 3 controllers", await release.RefuseUpgradeAsync("--set=replicas=2"), StringComparison.Ordinal);
        await FinishAsync(workload);
    }

    [Fact]
    [Trait("Runs", "Weekly")]
    public async Task Changed_secrets_apply_while_clients_write()
    {
        await using Release release = await Release.CreateAsync();
        await SetSecretAsync(release, "own-cluster", $"cluster-secret={Guid.NewGuid():N}");
        await SetSecretAsync(release, "own-passwords", "admin=first:$x", "shop=first");
        await release.InstallAsync([Three, "--set=existingSecrets.cluster=own-cluster,existingSecrets.passwords=own-passwords", .. Release.Secured]);
        await using Workload workload = await release.StartWorkloadAsync(await release.LogInAsync(passwords: "own-passwords"));
        string[] before = await ReadSerialsAsync(release);

        await SetSecretAsync(release, "own-cluster", $"cluster-secret={Guid.NewGuid():N}");
        await release.UpgradeAsync();
        await Wait.UntilAsync(async () => !(await ReadSerialsAsync(release)).Intersect(before).Any(), () => Task.FromResult("the renewed certificate"));
        await SetSecretAsync(release, "own-passwords", "admin=second", "shop=first");
        await release.RestartAsync();

        await release.TestAsync();
        await FinishAsync(workload);
    }

    [Fact]
    [Trait("Runs", "Weekly")]
    public async Task A_backup_restores_into_a_second_release()
    {
        await using Release first = await Release.CreateAsync();
        await first.InstallAsync([Three, .. Release.Secured]);
        await using Workload workload = await first.StartWorkloadAsync(await first.LogInAsync());
        int acknowledged = workload.Acknowledged;
        string file = first.PathOf("backup.tar.zst");
        await first.RunAsync(["sh", "-c", "\"$@\" >\"$0\"", file, .. first.Tool("save", "-")]);
        await FinishAsync(workload);

        await using Release second = await Release.CreateAsync();
        await second.InstallAsync([Three, .. Release.Secured]);
        await second.RunAsync(["sh", "-c", "\"$@\" <\"$0\"", file, .. second.Tool("restore", "-")]);

        string[] restored = await ReadAllAsync(second);
        Assert.InRange(restored.Length, acknowledged, int.MaxValue);
        Assert.Empty(restored.Except(await ReadAllAsync(first)));
    }

    [Fact]
    [Trait("Runs", "Weekly")]
    public async Task A_cluster_of_the_last_release_is_upgraded()
    {
        await using Release release = await Release.CreateAsync();
        Assert.SkipWhen(Environment.GetEnvironmentVariable("COMPAT_RELEASED_BINARY") is null, "needs the last release in COMPAT_RELEASED_BINARY");

        // That release lacks the commands of the hooks.
        await release.InstallAsync(Three, "--set=image.tag=released,resources.limits.memory=512Mi", "--no-hooks");
        await release.RunAsync(release.Tool("topics", "-b", "9092", "--create", "--topic", Release.Topic, "--partitions", $"{Release.Partitions}", "--replication-factor", "3"));
        await using Workload workload = await release.StartWorkloadAsync([]);

        await release.UpgradeAsync("--set=image.tag=latest");

        await release.TestAsync();
        await FinishAsync(workload);
    }

    private static async Task<string[]> ReadAllAsync(Release release) =>
        (await release.RunAsync(release.Tool("read", Release.Topic, "--value-format", "hex", "--output", "json"))).Split('\n');

    private static Task<string> SetSecretAsync(Release release, string name, params string[] entries) => release.RunAsync(
        ["sh", "-c", "\"$@\" | kubectl apply --filename -", "sh", .. release.Kubectl, "create", "secret", "generic", name, "--dry-run=client", "--output=yaml",
            .. entries.Select(entry => $"--from-literal={entry}")]);

    private static Task<string[]> ReadSerialsAsync(Release release) => Task.WhenAll(Enumerable.Range(0, 3).Select(pod =>
        release.RunAsync("sh", "-c", "openssl s_client -connect $0:9092 | openssl x509 -noout -serial", $"compat-{pod}.compat-nodes.{release.Domain}")));

    private static int[] CountInSync(Release release, Dictionary<string, string> login)
    {
        using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig(login.ToDictionary()) { BootstrapServers = release.Bootstrap }).Build();
        Metadata metadata = admin.GetMetadata(Release.Topic, Wait.Limit);
        return [.. metadata.Brokers.Select(broker => metadata.Topics[0].Partitions.Count(partition => partition.InSyncReplicas.Contains(broker.BrokerId)))];
    }

    private async Task FinishAsync(Workload workload)
    {
        await workload.ProgressAsync();
        Assert.Empty(await workload.FinishAsync());
        output.WriteLine($"{workload.Acknowledged} acknowledged records arrived once");
    }
}
