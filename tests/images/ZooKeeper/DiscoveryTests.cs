using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Compat.Brokers.Configuration;
using Compat.Images.ZooKeeper;
using Compat.Images.ZooKeeper.Protocol;
using Compat.Log;
using Compat.Platform.Processes;
using Compat.Server.Hosting;
using Compat.Wire;

namespace Compat.Images.Tests.ZooKeeper;

/// <summary>Whole brokers and a real ZooKeeper.</summary>
[Collection(ControllerPortCollection.Name)]
public sealed class DiscoveryTests(ZooKeeperServer server) : IAsyncLifetime
{
    private const string ShortSession = "zookeeper.session.timeout.ms=1000";
    private const string NoWait = "zookeeper.connection.timeout.ms=0";

    private readonly ComposeProject _project = server.CreateProject();

    public async ValueTask InitializeAsync() => await server.RequireAsync();

    public ValueTask DisposeAsync() => _project.DisposeAsync();

    [Fact]
    public async Task Three_brokers_that_start_at_once_survive_the_loss_of_the_founder_and_of_its_disk()
    {
        int[] all = [1, 2, 3];
        await _project.StartAllAsync(all);
        await _project.AssertClusterAsync(all);
        await UntilVotersAsync(all);
        await _project.WriteAsync(2, "before", replicas: -1);
        int founder = Assert.Single(all, service => _project.HasLogged(service, "founds the cluster"));
        int[] others = [.. all.Except([founder])];

        await _project.UntilInSyncAsync(founder, "before", replicas: 3);
        await _project.StopAsync(founder);
        await _project.WriteAsync(others[0], "without", replicas: 2);
        await _project.AssertReadableAsync(others[0], "before");

        _project.RemoveVolumes(founder);
        await _project.StartAsync(founder);
        await _project.AssertClusterAsync(all);
        Uuid disk = MetaProperties.Read(HostMachine.CreateStorage(), _project.VolumeOf(founder))!.DirectoryId;
        await _project.UntilAsync(async () => (await _project.VotersAsync(founder)).Exists(voter => voter.ReplicaDirectoryId == disk), "the founder votes with its new disk");
        await _project.UntilInSyncAsync(founder, "before", replicas: 3);
        await _project.StopAsync(others[0]);
        await _project.WriteAsync(founder, "after", replicas: 2);
        await _project.AssertReadableAsync(founder, "before");
    }

    [Fact]
    public async Task Brokers_that_start_one_by_one_have_one_voter_and_then_three_and_restart_without_ZooKeeper()
    {
        await _project.StartAsync(1);
        await _project.StartAsync(2);
        await UntilVotersAsync(1);
        await _project.StartAsync(3);
        await UntilVotersAsync(1, 2, 3);
        await _project.StartAsync(4);
        await _project.AssertClusterAsync(1, 2, 3, 4);
        await _project.WriteAsync(4, "kept", replicas: 4);
        string cluster = _project[1].ClusterId;

        _project.CutZooKeeper();
        await _project.StopAsync(4, 3, 2, 1);
        await _project.StartAllAsync(1, 2, 3, 4);

        await _project.AssertClusterAsync(1, 2, 3, 4);
        Assert.Equal(cluster, _project[4].ClusterId);
        await UntilVotersAsync(1, 2, 3);
        await _project.AssertReadableAsync(4, "kept");
    }

    [Fact]
    public async Task Brokers_wait_for_a_late_ZooKeeper_and_restore_what_it_loses()
    {
        _project.CutZooKeeper();
        Task starting = _project.StartAllAsync(1, 2);
        await _project.UntilLoggedAsync(2, "waiting for ZooKeeper");
        _project.RestoreZooKeeper();
        await starting;
        await _project.AssertClusterAsync(1, 2);

        await _project.StopAsync(2);
        await using ZooKeeperClient client = await _project.ConnectToZooKeeperAsync();
        await UntilRegisteredAsync(client, "1");
        _project.CutZooKeeper();
        await DeleteAllAsync(client, "");
        _project.RestoreZooKeeper();

        await UntilRegisteredAsync(client, "1");
        Roster roster = (await new Registry(client).ReadAsync()).Roster!;
        Assert.Equal(_project[1].ClusterId, roster.ClusterId);
        Assert.Equal([1, 2], roster.Members.Select(member => member.Id));
    }

    [Fact]
    public async Task A_session_survives_a_lost_connection_and_an_expired_one_is_replaced()
    {
        await _project.StartAsync(1, "zookeeper.session.timeout.ms=600000");
        await _project.StartAsync(2, "zookeeper.session.timeout.ms=2000");
        await using ZooKeeperClient client = await _project.ConnectToZooKeeperAsync();
        await UntilRegisteredAsync(client, "1", "2");
        long session = (await client.GetAsync("/brokers/ids/1"))!.Owner;

        _project.CutZooKeeper();
        await UntilRegisteredAsync(client, "1");
        await client.DeleteAsync("/brokers/ids/1", version: -1);
        _project.RestoreZooKeeper();

        await UntilRegisteredAsync(client, "1", "2");
        Assert.Equal(session, (await client.GetAsync("/brokers/ids/1"))!.Owner);
    }

    [Fact]
    public async Task After_the_loss_of_all_disks_a_new_cluster_needs_every_member()
    {
        await _project.StartAllAsync(1, 2);
        string former = _project[1].ClusterId;
        await _project.StopAsync(1, 2);
        _project.RemoveVolumes(1, 2);

        Task second = _project.StartAsync(2);
        await _project.UntilLoggedAsync(2, $"waiting for broker 1 at 127.0.0.1:{_project.PortOf(1)}");
        Assert.False(Directory.Exists(_project.VolumeOf(2)));
        await Task.WhenAll(second, _project.StartAsync(1));

        await _project.AssertClusterAsync(1, 2);
        Assert.NotEqual(former, _project[1].ClusterId);
        await using ZooKeeperClient client = await _project.ConnectToZooKeeperAsync();
        await _project.UntilAsync(async () => await new Registry(client).ReadClusterIdAsync() == _project[1].ClusterId, "/cluster/id has the new id");
    }

    [Fact]
    public async Task Generated_ids_are_distinct_and_outlast_a_restart_and_a_lost_disk()
    {
        await _project.StartAsync(1, "broker.id=");
        await Task.WhenAll(_project.StartAsync(2, "broker.id=-1"), _project.StartAsync(3, "broker.id="));
        await _project.AssertClusterAsync(1001, 1002, 1003);
        (int second, int third) = (_project[2].Config.Node.NodeId, _project[3].Config.Node.NodeId);
        await UntilVotersAsync(1001, 1002, 1003);

        await _project.StopAsync(2, 3);
        _project.RemoveVolumes(3);
        await Task.WhenAll(_project.StartAsync(2, "broker.id="), _project.StartAsync(3, "broker.id="));

        Assert.Equal((second, third), (_project[2].Config.Node.NodeId, _project[3].Config.Node.NodeId));
    }

    [Fact]
    public async Task The_controllers_use_the_logins_of_the_inter_broker_listener()
    {
        const string Login = "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"admin\" password=\"secret\"";
        _project.Settings.AddRange(
        [
            "listener.security.protocol.map=CONTROLLER:SASL_PLAINTEXT", "inter.broker.listener.name=CONTROLLER", "sasl.mechanism.inter.broker.protocol=PLAIN",
            "listener.name.controller.sasl.enabled.mechanisms=PLAIN", $"listener.name.controller.plain.sasl.jaas.config={Login} user_admin=\"secret\";",
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:admin",
        ]);
        _project.ClientSettings.AddRange(["security.protocol=SASL_PLAINTEXT", "sasl.mechanism=PLAIN", $"sasl.jaas.config={Login};"]);

        // An anonymous controller connection would have no permission to register a broker.
        await Task.WhenAll(Enumerable.Range(1, 3).Select(service => _project.StartAsync(service, $"listeners=CONTROLLER://127.0.0.1:{_project.PortOf(service)}")));

        await _project.AssertClusterAsync(1, 2, 3);
        await UntilVotersAsync(1, 2, 3);
        await _project.WriteAsync(3, "secured", replicas: 3);
    }

    [Fact]
    public async Task A_new_cluster_begins_with_the_SCRAM_users_in_ZooKeeper()
    {
        byte[] salted = Rfc2898DeriveBytes.Pbkdf2("secret"u8, "salt"u8, 4096, HashAlgorithmName.SHA256, 32);
        string credential = $"salt=c2FsdA==,stored_key={Convert.ToBase64String(SHA256.HashData(HMACSHA256.HashData(salted, "Client Key"u8)))},"
            + $"server_key={Convert.ToBase64String(HMACSHA256.HashData(salted, "Server Key"u8))},iterations=4096";
        await using ZooKeeperClient client = await _project.ConnectToZooKeeperAsync();
        Task StoreAsync(string user, string config) => client.CreateAsync($"/config/users/{user}", Encoding.UTF8.GetBytes($"{{\"version\":1,\"config\":{{{config}}}}}"), isEphemeral: false);
        await StoreAsync("ann%40example", $"\"SCRAM-SHA-256\":\"{credential}\"");
        await StoreAsync("wrong-length", $"\"SCRAM-SHA-512\":\"{credential}\"");
        await StoreAsync("quota", "\"producer_byte_rate\":\"1\"");
        const string Module = "sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required";
        _project.Settings.AddRange(
        [
            "security.inter.broker.protocol=SASL_PLAINTEXT", "sasl.mechanism.inter.broker.protocol=SCRAM-SHA-256", "sasl.enabled.mechanisms=SCRAM-SHA-256",
            $"listener.name.sasl_plaintext.scram-sha-256.{Module} username=\"node\" password=\"other\";",
        ]);
        _project.ClientSettings.AddRange(["security.protocol=SASL_PLAINTEXT", "sasl.mechanism=SCRAM-SHA-256", $"{Module} username=\"ann@example\" password=\"secret\";"]);
        Task StartAsync(int service) => _project.StartAsync(service, $"listeners=SASL_PLAINTEXT://127.0.0.1:{_project.PortOf(service)}");

        await StartAsync(1);
        await StartAsync(2);

        await _project.WriteAsync(2, "imported", replicas: 2);
        Assert.True(_project.HasLogged(1, "gets 1 SCRAM credentials") && _project.HasLogged(1, "/config/users/wrong-length is damaged"));
        Assert.False(_project.HasLogged(1, "/config/users/quota"));
        await _project.StopAsync(2, 1);
        _project.CutZooKeeper();
        await Task.WhenAll(StartAsync(1), StartAsync(2));
        await _project.AssertReadableAsync(1, "imported");
    }

    [Fact]
    public async Task Brokers_behind_published_ports_reach_each_other_directly_also_after_a_move()
    {
        Task StartAsync(int service) => _project.StartAsync(service, $"advertised.listeners=PLAINTEXT://{ComposeProject.DockerHost}:{_project.PortOf(service)}");
        await Task.WhenAll(StartAsync(1), StartAsync(2));
        await _project.WriteAsync(2, "routed", replicas: -1);
        int[] ports = [_project[1].ControllerListeners[0].Port, _project[2].ControllerListeners[0].Port];
        await _project.StopAsync(2, 1);

        using TcpListener first = new(System.Net.IPAddress.Loopback, ports[0]), second = new(System.Net.IPAddress.Loopback, ports[1]);
        first.Start();
        second.Start();
        await Task.WhenAll(StartAsync(1), StartAsync(2));

        await _project.AssertClusterAsync(1, 2);
        await _project.AssertReadableAsync(1, "routed");
    }

    [Fact]
    public async Task A_neighbour_finds_the_registration_of_Apache_Kafka_until_the_broker_stops()
    {
        await using ZooKeeperClient client = await _project.ConnectToZooKeeperAsync();
        await client.CreateAsync("/cluster/id", """{"version":"1","id":"MkU3OEVBNTcwNTJENDM2Qk"}"""u8.ToArray(), isEphemeral: false);
        using var controller = new HeldPorts(1);
        int port = _project.PortOf(1);
        await _project.StartAsync(
            1, "broker.rack=a\"b", $"listeners=PLAINTEXT://127.0.0.1:{port},HOST://127.0.0.1:0,HIDDEN://127.0.0.1:0", $"zookeeper.controller.address=127.0.0.1:{controller[0]}",
            $"advertised.listeners=PLAINTEXT://kafka1:{port},HOST://[::1]:29092", "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT,HIDDEN:PLAINTEXT");
        await UntilRegisteredAsync(client, "1");

        JsonObject registration = JsonNode.Parse((await client.GetAsync("/brokers/ids/1"))!.Data)!.AsObject();
        Assert.True(registration.Remove("timestamp", out JsonNode? timestamp) && long.TryParse((string?)timestamp, out _));
        Assert.Equal(
            JsonNode.Parse($$"""
                {"version":5,"host":"kafka1","port":{{port}},"endpoints":["PLAINTEXT://kafka1:{{port}}","HOST://[::1]:29092"],
                 "listener_security_protocol_map":{"PLAINTEXT":"PLAINTEXT","HOST":"PLAINTEXT"},"jmx_port":-1,"features":{},"rack":"a\"b"}
                """)!.ToJsonString(),
            registration.ToJsonString());
        Assert.Equal("MkU3OEVBNTcwNTJENDM2Qk", _project[1].ClusterId);
        Assert.Equal(controller[0], _project[1].ControllerListeners[0].Port);

        await _project.StopAsync(1);
        await UntilRegisteredAsync(client);
    }

    [Fact]
    public async Task A_restarted_broker_replaces_the_znodes_of_its_crashed_process()
    {
        await _project.StartAsync(1, "zookeeper.session.timeout.ms=600000");
        await using ZooKeeperClient client = await _project.ConnectToZooKeeperAsync();
        await UntilRegisteredAsync(client, "1");
        long crashed = (await client.GetAsync("/brokers/ids/1"))!.Owner;
        _project.CutZooKeeper();
        await _project.StopAsync(1);
        _project.RestoreZooKeeper();

        await _project.StartAsync(1);

        await _project.UntilAsync(async () => await client.GetAsync("/brokers/ids/1") is { } node && node.Owner != crashed, "the new process is registered");
    }

    [Fact]
    public async Task A_taken_id_another_cluster_id_and_another_kind_of_Kafka_stop_the_first_start()
    {
        await _project.StartAsync(1, "zookeeper.session.timeout.ms=600000");
        await AssertRefusedAsync($"the broker at 127.0.0.1:{_project.PortOf(1)} already has the id 1", "broker.id=1", ShortSession);
        await AssertRefusedAsync($"belong to the cluster {_project[1].ClusterId}", "cluster.id=MkU3OEVBNTcwNTJENDM2Qk");

        await using ZooKeeperClient kafka = await _project.ConnectToZooKeeperAsync();
        await kafka.CreateAsync("/brokers/ids/2", Encoding.UTF8.GetBytes("{}"), isEphemeral: true);
        await AssertRefusedAsync("another kind of Kafka has registered broker 2", ShortSession);
    }

    [Fact]
    public async Task A_broker_starts_alone_without_ZooKeeper_unless_it_is_clearly_one_of_several()
    {
        _project.CutZooKeeper(SocketError.HostNotFound);
        await AssertRefusedAsync("offsets.topic.replication.factor needs several brokers", "offsets.topic.replication.factor=3", NoWait);
        await _project.StartAsync(1, "offsets.topic.replication.factor=3", NoWait);
        await _project.StartAsync(3, NoWait);
        await _project.StartAsync(4, "zookeeper.connect=zookeeper:port");
        Assert.All([1, 3, 4], service => Assert.True(_project.HasLogged(service, "starts a cluster of its own")));

        _project.RestoreZooKeeper();

        await _project.UntilAsync(
            () => Task.FromResult(_project.HasLogged(1, "belongs to a separate cluster") || _project.HasLogged(3, "belongs to a separate cluster")), "one broker reports the other");
    }

    [Fact]
    public async Task A_data_directory_from_before_ZooKeeper_opens_without_it_and_grows_to_a_cluster_with_it()
    {
        await _project.StartAsync(1, "zookeeper.connect=", "broker.id=");
        await _project.WriteAsync(1, "old", replicas: -1);
        await _project.StopAsync(1);

        _project.CutZooKeeper();
        await _project.StartAsync(1, "broker.id=", "default.replication.factor=3");
        await _project.AssertReadableAsync(1, "old");
        _project.RestoreZooKeeper();
        await using ZooKeeperClient client = await _project.ConnectToZooKeeperAsync();
        await UntilRegisteredAsync(client, "1");
        await _project.StartAllAsync(2, 3);

        await UntilVotersAsync(1, 2, 3);
        await _project.AssertReadableAsync(3, "old");
    }

    [Fact]
    public async Task A_KRaft_setting_turns_ZooKeeper_off()
    {
        await _project.StartAsync(1, "process.roles=broker,controller");

        BrokerConfig config = _project[1].Config;
        Assert.Empty(config.Listeners.ControllerListeners);
        Assert.Equal("zookeeper.connect (the test) is ignored, because process.roles is set", Assert.Single(config.Warnings));
    }

    private static async Task DeleteAllAsync(ZooKeeperClient client, string path)
    {
        foreach (string child in await client.ListAsync(path))
        {
            await DeleteAllAsync(client, $"{path}/{child}");
        }

        await client.DeleteAsync(path, version: -1);
    }

    private Task UntilVotersAsync(params int[] ids) => _project.UntilAsync(
        async () => (await _project.VotersAsync(1)).Select(voter => voter.ReplicaId).Order().SequenceEqual(ids), $"the voters are {string.Join(", ", ids)}");

    private Task UntilRegisteredAsync(ZooKeeperClient client, params string[] ids) =>
        _project.UntilAsync(async () => (await client.ListAsync("/brokers/ids")).Order().SequenceEqual(ids), $"/brokers/ids has [{string.Join(", ", ids)}]");

    private async Task AssertRefusedAsync(string reason, params string[] settings)
    {
        BrokerStartException refusal = await Assert.ThrowsAsync<BrokerStartException>(() => _project.StartAsync(2, settings));
        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_project.VolumeOf(2)));
        await _project.StopAsync(2);
    }
}
