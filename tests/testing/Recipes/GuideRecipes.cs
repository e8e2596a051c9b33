using Compat.Testing.Tests.Clients;
using Confluent.Kafka;

namespace Compat.Testing.Tests.Recipes;

/// <summary>A test, the defect that it must find, and what its failure must say.</summary>
internal sealed record Recipe(Func<TestKafka, Shop, Task> Test, Defect Defect, string Cause, int Brokers = 1);

/// <summary>The tests that docs/guides/TESTING.md prints. <see cref="PageTests"/> compares the marked lines with the page.</summary>
internal static class GuideRecipes
{
    public static Dictionary<string, Recipe> All { get; } = new Recipe[]
    {
        new(PaymentIsBilledAsync, Defect.NeverCommits, "It has committed nothing"),
        new(NothingIsBilledAsync, Defect.BillsEverything, "key \"42\", value \"billed\""),
        new(OrderIsDeletedAsync, Defect.EmptyTombstone, "key \"42\", value \"\""),
        new(ResponseIsLostAsync, Defect.NotIdempotent, "A producer without idempotence"),
        new(WriteIsRefusedAsync, Defect.NoRetries, "NOT_ENOUGH_REPLICAS"),
        new(CommitFollowsWorkAsync, Defect.CommitsFirst, "committed before the invoice"),
        new(BrokerRestartsAsync, Defect.NeedsEveryBroker, "orders has no record"),
        new(LeaderDiesAsync, Defect.NeedsEveryBroker, "orders has no record", Brokers: 3),
        new(ConsumerIsRemovedAsync, Defect.StopsAfterRemoval, "UNKNOWN_MEMBER_ID"),
    }.ToDictionary(recipe => recipe.Test.Method.Name);

    public static async Task RunAsync(Func<TestKafka, Shop, Task> test, Defect defect, int brokers = 1)
    {
        Shop.Twin.Value = defect;
        // recipe
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions { Brokers = brokers, Strict = true });
        await kafka.CreateTopicAsync("orders");
        await kafka.CreateTopicAsync("payments");
        await kafka.CreateTopicAsync("invoices");
        await using var shop = new Shop(kafka.BootstrapServers);
        // end
        await test(kafka, shop);
    }

    private static async Task PaymentIsBilledAsync(TestKafka kafka, Shop shop)
    {
        // recipe
        await kafka.Group("billing").ShouldBeBalancedAsync(members: 1);

        await kafka.Topic("payments").ProduceAsync("42", "paid");

        await kafka.Topic("invoices").ShouldReceiveAsync(key: "42", value: "billed");
        await kafka.Group("billing").ShouldCatchUpAsync("payments");
        // end
    }

    private static async Task NothingIsBilledAsync(TestKafka kafka, Shop shop)
    {
        // recipe
        await kafka.Group("billing").ShouldBeBalancedAsync(members: 1);

        await kafka.Topic("payments").ProduceAsync("42", "declined");

        await kafka.Group("billing").ShouldCatchUpAsync("payments");
        await kafka.Topic("invoices").ShouldNotReceiveAsync(TimeSpan.FromMilliseconds(100), key: "42");
        // end
    }

    private static async Task OrderIsDeletedAsync(TestKafka kafka, Shop shop)
    {
        // recipe
        await kafka.Topic("orders").ProduceAsync("42", "placed");
        KafkaTopic changes = await kafka.Topic("orders").FromNowAsync();

        shop.Cancel("42");

        await changes.ShouldReceiveTombstoneAsync(key: "42");
        await changes.ShouldHaveAsync(records: 1);
        // end
    }

    private static async Task ResponseIsLostAsync(TestKafka kafka, Shop shop)
    {
        // recipe
        kafka.Faults.OnProduce(topic: "orders").Once().LoseAnswer();

        shop.Place("42");

        await kafka.Topic("orders").ShouldHaveAsync(records: 1);
        // end
    }

    private static async Task WriteIsRefusedAsync(TestKafka kafka, Shop shop)
    {
        // recipe
        kafka.Faults.OnProduce().Times(2).Answer(ErrorCode.NotEnoughReplicas);

        shop.Place("42");

        await kafka.Topic("orders").ShouldReceiveAsync(key: "42");
        // end
    }

    private static async Task CommitFollowsWorkAsync(TestKafka kafka, Shop shop)
    {
        // recipe
        await kafka.Group("billing").ShouldBeBalancedAsync(members: 1);
        KafkaFault held = kafka.Faults.OnProduce(topic: "invoices").Hold();

        await kafka.Topic("payments").ProduceAsync("42", "paid");
        await held.HitAsync();

        Assert.True(await kafka.Group("billing").CommittedAsync("payments") is null, "committed before the invoice was stored");
        held.Release();
        await kafka.Group("billing").ShouldCommitAsync("payments", offset: 1);
        // end
    }

    private static async Task BrokerRestartsAsync(TestKafka kafka, Shop shop)
    {
        // recipe
        await kafka.Brokers[0].StopAsync();
        shop.Place("42");
        await kafka.Brokers[0].StartAsync();

        await kafka.Topic("orders").ShouldReceiveAsync(key: "42");
        // end
    }

    private static async Task LeaderDiesAsync(TestKafka kafka, Shop shop)
    {
        // recipe
        await kafka.LeaderOf("orders").KillAsync();

        shop.Place("42");

        await kafka.Topic("orders").ShouldReceiveAsync(key: "42");
        // end
    }

    private static async Task ConsumerIsRemovedAsync(TestKafka kafka, Shop shop)
    {
        // recipe
        KafkaGroup billing = kafka.Group("billing");
        await billing.ShouldBeBalancedAsync(members: 1);
        KafkaFault silence = kafka.Faults.OnHeartbeat().Hold();
        await silence.HitAsync();

        kafka.Clock.Advance(TimeSpan.FromMinutes(1)); // session.timeout.ms is 45 seconds
        await billing.ShouldHaveMembersAsync(0);
        silence.Release();

        await billing.ShouldBeBalancedAsync(members: 1);
        await kafka.Topic("payments").ProduceAsync("42", "paid");
        await kafka.Topic("invoices").ShouldReceiveAsync(key: "42");
        // end
    }
}
