using Confluent.Kafka;
using static Compat.Web.Tests.Console.Groups.ConsumerScene;

namespace Compat.Web.Tests.Console.Groups;

public sealed class PollTimeoutTests
{
    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    [Trait("Needs", "Time")]
    public async Task A_consumer_that_stops_polling_has_a_poll_timeout_until_it_commits_again(GroupProtocol protocol)
    {
        await using ConsumerScene scene = await StartAsync(consumerSessionMs: 6000);
        using IConsumer<Ignore, string> consumer = scene.Subscribe(protocol, pollMs: 6000);
        await ProcessAsync(consumer, 3);

        // The membership must last a poll interval on the broker's clock, which falls behind librdkafka's on a busy machine.
        DateTimeOffset longEnough = scene.Clock.GetUtcNow().AddSeconds(6);
        consumer.Pause(consumer.Assignment);
        await Eventually.True(() => consumer.Consume(0) is null && scene.Clock.GetUtcNow() >= longEnough);
        consumer.Resume(consumer.Assignment);

        Assert.Contains("probably exceeded max.poll.interval.ms=6000", (await scene.ProblemAsync("poll-timeout")).Show("message"));

        var refusal = await Assert.ThrowsAsync<ConsumeException>(() => ProcessAsync(consumer, 17));
        Assert.Equal(ErrorCode.Local_MaxPollExceeded, refusal.Error.Code);
        await ProcessAsync(consumer, 17);
        await scene.AssertHealthyAsync();
    }

    [Fact]
    public async Task A_consumer_that_closes_after_a_long_membership_has_no_poll_timeout()
    {
        await using ConsumerScene scene = await StartAsync();
        using (IConsumer<Ignore, string> consumer = scene.Subscribe(pollMs: 100_000))
        {
            for (int commit = 0; commit < 4; commit++)
            {
                await ProcessAsync(consumer, 1);
                await scene.PassAsync(30);
            }

            await BlockAsync(consumer.Close);
        }

        await scene.Http.UntilAsync("clients/worker", client => client.Show("open") == "False");
        await scene.PassAsync(5);
        await scene.AssertHealthyAsync();
    }

    [Fact]
    public async Task The_reason_in_the_LeaveGroup_of_a_Java_consumer_is_stated_as_a_fact()
    {
        await using ConsumerScene scene = await StartAsync();
        var member = new TestMember(scene.Fixture, "billing", "java");
        await member.HoldAsync("orders", 0);

        await member.LeaveAsync("consumer poll timeout has expired.");

        Assert.Contains("java exceeded max.poll.interval.ms=200000", (await scene.ProblemAsync("poll-timeout")).Show("message"));
    }
}
