using Compat.Brokers.Tests.Transport;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Hosting;

/// <summary>A broker that nobody can take over from stops.</summary>
public class StoppingTests
{
    /// <summary>
    /// kafkajs looks for another coordinator as soon as it is told that this is none, and gives its consumer up for good when the
    /// connection ends meanwhile. A connection that ends without a word has it come back.
    /// </summary>
    [Fact]
    public async Task Members_of_a_group_are_not_sent_to_another_coordinator_when_there_is_none()
    {
        BrokerFixture fixture = await BrokerFixture.StartAsync();
        using SocketClient settled = await fixture.ConnectClientAsync();
        FindCoordinatorResponse found = await settled.AskAsync<FindCoordinatorRequest, FindCoordinatorResponse>(new FindCoordinatorRequest { Key = "stopped" }, 0);
        Assert.Equal(ErrorCode.None, found.ErrorCode);
        JoinGroupResponse member = await JoinAsync(settled);
        using SocketClient waiting = await fixture.ConnectClientAsync();
        Task<JoinGroupResponse> joining = JoinAsync(waiting);
        ErrorCode answer;
        while ((answer = await HeartbeatAsync(settled, member)) != ErrorCode.RebalanceInProgress)
        {
            Assert.Equal(ErrorCode.None, answer);
        }

        Task<List<ErrorCode>> beating = HeartbeatUntilClosedAsync(settled, member);
        await fixture.DisposeAsync();

        Assert.All(await beating, answer => Assert.Equal(ErrorCode.RebalanceInProgress, answer));
        // Closed without an answer.
        await Assert.ThrowsAsync<InvalidOperationException>(() => joining);
    }

    private static Task<JoinGroupResponse> JoinAsync(SocketClient client) =>
        client.AskAsync<JoinGroupRequest, JoinGroupResponse>(
            new JoinGroupRequest
            {
                GroupId = "stopped",
                ProtocolType = "consumer",
                SessionTimeoutMs = 30_000,
                RebalanceTimeoutMs = 60_000,
                Protocols = [new JoinGroupRequest.JoinGroupRequestProtocol { Name = "range", Metadata = "meta"u8.ToArray() }],
            },
            2);

    private static async Task<ErrorCode> HeartbeatAsync(SocketClient client, JoinGroupResponse member) =>
        (await client.AskAsync<HeartbeatRequest, HeartbeatResponse>(
            new HeartbeatRequest { GroupId = "stopped", MemberId = member.MemberId, GenerationId = member.GenerationId }, 0)).ErrorCode;

    private static async Task<List<ErrorCode>> HeartbeatUntilClosedAsync(SocketClient client, JoinGroupResponse member)
    {
        List<ErrorCode> answers = [];
        try
        {
            while (true)
            {
                answers.Add(await HeartbeatAsync(client, member));
            }
        }
        catch (Exception e) when (e is IOException or InvalidOperationException)
        {
            return answers;
        }
    }
}
