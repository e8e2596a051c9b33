namespace Compat.Wire.Tests.Protocol;

public class ApiCatalogTests
{
    [Fact]
    public void Every_live_key_up_to_94_is_there_in_order()
    {
        short[] keys = [.. ApiCatalog.All.Select(api => (short)api.Key)];

        Assert.Equal(Enumerable.Range(0, 95).Except([4, 5, 6, 7]).Select(key => (short)key), keys);
        Assert.All(ApiCatalog.All, api => Assert.Equal(api, ApiCatalog.Get(api.Key)));
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(4)]
    [InlineData(95)]
    [InlineData(short.MaxValue)]
    public void Any_other_key_is_not_known(short key)
    {
        Assert.False(ApiCatalog.TryGet((ApiKey)key, out _));
        Assert.Throws<ArgumentOutOfRangeException>(() => ApiCatalog.Get((ApiKey)key));
    }

    [Fact]
    public void Seventeen_APIs_have_versions_that_Kafka_4_removed()
    {
        ApiInfo produce = ApiCatalog.Get(ApiKey.Produce);

        Assert.Equal((0, 3, 13), (produce.MinVersion, produce.FirstCurrentVersion, produce.MaxVersion));
        Assert.Equal(17, ApiCatalog.All.Count(api => api.MinVersion < api.FirstCurrentVersion));
        Assert.All(ApiCatalog.All, api => Assert.Equal(api.MinVersion, api.AdvertisedMin));
    }

    [Fact]
    public void A_version_that_may_still_change_is_not_the_latest_stable_one()
    {
        ApiInfo unstable = Assert.Single(ApiCatalog.All, api => api.IsLatestUnstable);

        Assert.Equal((ApiKey.InitProducerId, 6, 5), (unstable.Key, unstable.MaxVersion, unstable.LatestStableVersion));
    }

    [Fact]
    public void Each_API_says_which_listeners_serve_it()
    {
        Assert.Equal(ApiListeners.Broker, ApiCatalog.Get(ApiKey.Produce).Listeners);
        Assert.Equal(ApiListeners.Controller, ApiCatalog.Get(ApiKey.Vote).Listeners);
        Assert.Equal(ApiListeners.Broker | ApiListeners.Controller, ApiCatalog.Get(ApiKey.Fetch).Listeners);
        Assert.Equal(79, ApiCatalog.All.Count(api => api.Listeners.HasFlag(ApiListeners.Broker)));
    }

    [Fact]
    public void What_is_forwarded_is_served_by_brokers_and_controllers() =>
        Assert.All(ApiCatalog.All.Where(api => api.IsForwarded), api => Assert.Equal(ApiListeners.Broker | ApiListeners.Controller, api.Listeners));

    [Fact]
    public void Only_what_comes_before_a_client_is_known_or_is_about_itself_needs_no_permission() =>
        Assert.Equal(
            [
                ApiKey.SaslHandshake, ApiKey.ApiVersions, ApiKey.SaslAuthenticate, ApiKey.RenewDelegationToken, ApiKey.ExpireDelegationToken,
                ApiKey.GetTelemetrySubscriptions, ApiKey.PushTelemetry,
            ],
            ApiCatalog.All.Where(api => api.Permissions.IsEmpty).Select(api => api.Key));

    [Fact]
    public void What_only_controllers_serve_is_for_the_nodes_of_the_cluster() =>
        Assert.All(
            ApiCatalog.All.Where(api => api.Listeners == ApiListeners.Controller),
            api => Assert.Equal([new Permission(AclOperation.ClusterAction, AclResourceType.Cluster)], api.Permissions));
}
