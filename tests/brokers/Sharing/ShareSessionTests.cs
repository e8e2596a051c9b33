using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Sharing;

/// <summary>The effect of session epochs and limits on a member that holds two records.</summary>
public sealed class ShareSessionTests : IAsyncLifetime
{
    private const sbyte Accept = 1;

    private MemoryBroker _broker = null!;
    private TestClient _client = null!;
    private ShareMember _member = null!;

    public async ValueTask InitializeAsync()
    {
        _broker = await MemoryBroker.StartAsync("group.share.max.size=1", "group.share.max.share.sessions=1");
        _client = await _broker.ConnectAsync();
        _member = new ShareMember(_broker, _client, "m");
        await _member.ConfigureAsync(("share.auto.offset.reset", "earliest"));
        await _member.JoinAsync();
        await ShareGroupTests.ProduceAsync(_client, "a", "b");
        await _member.ReadSomeAsync();
    }

    public ValueTask DisposeAsync()
    {
        _client.Dispose();
        return _broker.DisposeAsync();
    }

    [Fact]
    public async Task The_closing_request_stores_its_acceptance_and_releases_the_other_records()
    {
        _member.SessionEpoch = -1;
        Assert.Equal(ErrorCode.None, await _member.AcknowledgeAsync(2, 0, 0, Accept));
        Assert.Equal([(1L, "b", 2)], await new ShareMember(_broker, _client, "next").ReadSomeAsync());
    }

    [Fact]
    public async Task A_request_with_a_wrong_epoch_accepts_nothing()
    {
        _member.SessionEpoch++;
        ShareFetchResponse refused = await _member.FetchAsync(2, acknowledgements: [new() { FirstOffset = 0, LastOffset = 1, AcknowledgeTypes = [Accept] }]);
        Assert.Equal(ErrorCode.InvalidShareSessionEpoch, refused.ErrorCode);
        Assert.Equal(0, (await _member.DescribeOffsetsAsync(1)).Topics[0].Partitions[0].StartOffset);
    }

    [Fact]
    public async Task At_the_session_limit_a_member_can_still_replace_its_session_and_keeps_its_records()
    {
        Assert.Equal(ErrorCode.ShareSessionLimitReached, (await new ShareMember(_broker, _client, "other").FetchAsync(2)).ErrorCode);

        var again = new ShareMember(_broker, _client, _member.MemberId);
        Assert.Empty(await again.ReadAsync());
        Assert.Equal(ErrorCode.None, await again.AcknowledgeAsync(2, 0, 1, Accept));
    }
}
