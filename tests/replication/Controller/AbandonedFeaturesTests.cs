using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using static Compat.Replication.Tests.Controller.Registrations;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Controller;

/// <summary>What Apache Kafka has turned on and this broker does not have.</summary>
public class AbandonedFeaturesTests
{
    private readonly Given _given = new(Feature("soon.version", 1), Feature("tomorrow.version", 1));

    [Fact]
    public void A_registration_disables_a_feature_that_no_node_supports()
    {
        Decision<BrokerRegistrationResponse> decision = RegisterBroker.Decide(_given.Turn, Request(1), 4);
        Assert.Contains("soon.version, tomorrow.version", decision.Notice);
        Assert.Equal(ErrorCode.None, _given.Then(decision).ErrorCode);
        Assert.Empty(_given.Image.Features.Finalized);
        Assert.Equal(_given.Image.Provenance.LastContainedOffset, _given.Image.Cluster.Brokers[1].Epoch);
        Assert.Null(RegisterBroker.Decide(_given.Turn, Request(2), 4).Notice);
    }

    [Fact]
    public void A_registration_disables_a_feature_that_only_fenced_brokers_support()
    {
        Join(2, "soon.version", "tomorrow.version");
        _given.Then(FenceBrokers.DecideConnectionLost(_given.Turn, 2, _given.Image.Cluster.Brokers[2].Epoch, connectionId: 5));
        Assert.Equal(ErrorCode.None, _given.Register(Request(1)).ErrorCode);
        Assert.Empty(_given.Image.Features.Finalized);
    }

    [Fact]
    public void A_feature_stays_enabled_while_an_active_broker_supports_it()
    {
        Join(2, "soon.version", "tomorrow.version");
        Assert.Equal(ErrorCode.UnsupportedVersion, _given.Register(Request(1)).ErrorCode);
        Assert.Equal(["soon.version", "tomorrow.version"], _given.Image.Features.Finalized.Keys);
    }

    [Fact]
    public void After_an_election_the_broker_asks_again_until_it_is_known_who_is_alive()
    {
        Join(2, "soon.version", "tomorrow.version");
        _given.Sessions = BrokerSessions.Begin(_given.Image, nodeId: 1, TimeSpan.Zero);
        Assert.Equal(ErrorCode.FeatureUpdateFailed, _given.Register(Request(1)).ErrorCode);
        Assert.Equal(2, _given.Image.Features.Finalized.Count);

        _given.Then(FenceBrokers.DecideNotFound(_given.Turn, 2, _given.Image.Cluster.Brokers[2].Epoch));
        Assert.Equal(ErrorCode.None, _given.Register(Request(1)).ErrorCode);
    }

    [Fact]
    public void A_feature_of_the_controller_stays_enabled_when_a_broker_lacks_it()
    {
        var given = new Given(Feature(FeatureCatalog.EligibleLeaderReplicas, 1));
        BrokerRegistrationRequest request = Request(1);
        request.Features.RemoveAll(feature => feature.Name == FeatureCatalog.EligibleLeaderReplicas);
        Assert.Equal(ErrorCode.UnsupportedVersion, given.Register(request).ErrorCode);
    }

    [Fact]
    public void A_broker_that_is_refused_for_another_reason_turns_nothing_off()
    {
        BrokerRegistrationRequest request = Request(1);
        request.ClusterId = "another";
        Assert.Equal(ErrorCode.InconsistentClusterId, _given.Register(request).ErrorCode);
        Assert.Equal(2, _given.Image.Features.Finalized.Count);
    }

    private void Join(int id, params string[] features)
    {
        BrokerRegistrationRequest request = Request(id);
        request.Features.AddRange(features.Select(name => new BrokerRegistrationRequest.Feature { Name = name, MaxSupportedVersion = 2 }));
        Assert.Equal(ErrorCode.None, _given.Register(request).ErrorCode);
        Assert.False(_given.Hear(_given.Heartbeat(id), connectionId: 5).IsFenced);
    }
}
