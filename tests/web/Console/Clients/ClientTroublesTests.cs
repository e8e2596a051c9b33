using Compat.Brokers.Clients;
using Compat.Replication.Metadata;
using Compat.Web.Console.Clients;

namespace Compat.Web.Tests.Console.Clients;

public sealed class ClientTroublesTests
{
    private const long Now = 1_000_000;
    private const long FailedAt = Now - 10_000;

    [Theory]
    [InlineData("JoinGroup", "UNKNOWN_MEMBER_ID", "g", "Heartbeat", 1, false)]
    [InlineData("JoinGroup", "UNKNOWN_MEMBER_ID", "g", "Heartbeat", -1, true)]
    [InlineData("JoinGroup", "UNKNOWN_MEMBER_ID", "g", "Metadata", 1, true)]
    [InlineData("JoinGroup", "UNKNOWN_MEMBER_ID", "other", "Heartbeat", 1, true)]
    [InlineData("InitProducerId", "INVALID_TRANSACTION_TIMEOUT", null, "InitProducerId", 1, false)]
    [InlineData("CreateTopics", "TOPIC_ALREADY_EXISTS", null, "Metadata", -1, false)]
    public void A_failure_lasts_until_a_matching_success(string api, string error, string? group, string succeeded, int laterMs, bool lasts)
    {
        ClientSummary client = ClientOf("app");
        Dictionary<string, long> successes = new() { [succeeded] = FailedAt + laterMs };
        client.Add(new ConnectionReport(client.Identity) { Listener = "", Group = "g", SucceededAt = successes });
        client.Add(new RequestReport(client.Identity) { Api = api, Error = error, Group = group, IsFailed = true, LastAt = FailedAt });

        Assert.Equal(lasts, Find(client) is not null);
    }

    [Theory]
    [InlineData("app-counts-repartition", 1000, true)]
    [InlineData("app-counts-repartition", 20_000, false)]
    [InlineData("ordres", 1000, false)]
    public void Streams_has_time_to_create_its_internal_topics(string topic, int missingMs, bool isBrief)
    {
        ClientSummary client = ClientOf("app-StreamThread-1-consumer");
        client.Add(new RequestReport(client.Identity)
        {
            Api = "Metadata",
            Reason = Reasons.UnknownTopic,
            Topic = topic,
            IsFailed = true,
            FirstAt = Now - missingMs,
            LastAt = Now,
        });

        Assert.Equal(isBrief, Find(client)!.IsBrief);
    }

    [Theory]
    [InlineData("app", 3000, true, "has disconnected")]
    [InlineData("app", 9000, false, "has disconnected")]
    [InlineData("app-StreamThread-1-consumer", 9000, false, "Kafka Streams stays")]
    public void A_join_that_waits_for_a_closed_member_stands_under_its_group(string clientId, int waitedMs, bool isBrief, string remedy)
    {
        ClientSummary client = ClientOf(clientId);
        var wait = new WaitReport { Reason = Reasons.Join, Message = "Waits.", AwaitedMember = "old", Group = "g", WaitedMs = waitedMs };
        client.Add(new ConnectionReport(client.Identity) { Listener = "", Group = "g", MemberId = "old", ClosedAt = FailedAt });
        client.Add(new ConnectionReport(client.Identity) { Listener = "", Group = "g", Wait = wait });

        Trouble trouble = Find(client)!;

        Assert.Equal((isBrief, "groups/g"), (trouble.IsBrief, trouble.Cause));
        Assert.Contains(remedy, trouble.Remedy);
    }

    private static ClientSummary ClientOf(string clientId) => new(new ClientIdentity(clientId, "", "localhost", ""));

    private static Trouble? Find(ClientSummary client) => new ClientTroubles(MetadataImage.Empty, client.Connections, Now).Find(client);
}
