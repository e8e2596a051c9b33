using System.Net;
using Compat.Testing.Tests.Clients;
using Confluent.Kafka;

namespace Compat.Testing.Tests.Registry;

/// <summary>The examples of docs/reference/TEST-CLUSTERS.md. <see cref="Recipes.PageTests"/> compares the marked lines with the page.</summary>
public class ReferenceRecipeTests
{
    [Fact]
    public async Task A_fault_closes_the_connection_of_one_client_twice()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        await kafka.CreateTopicAsync("orders");
        // recipe
        kafka.Faults.OnProduce(topic: "orders", client: "app").Times(2).Close();
        // end
        using IProducer<string, string> producer = kafka.CreateProducer(config => config.ClientId = "app");

        await producer.ProduceAsync("orders", new() { Key = "42", Value = "placed" });

        await kafka.Topic("orders").ShouldHaveAsync(records: 1);
        await kafka.WaitUntilAsync(() => kafka.Traffic.Count(request => request.Fault == "Close") == 2);
    }

    [Fact]
    public async Task A_fault_refuses_a_subject_twice()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        using var registry = new RegistryHttp(kafka.SchemaRegistryUrl);
        // recipe
        kafka.Faults.OnSchemaRegistry(subject: "orders-value").Times(2).Answer(HttpStatusCode.ServiceUnavailable);
        // end

        foreach (HttpStatusCode status in (HttpStatusCode[])[HttpStatusCode.ServiceUnavailable, HttpStatusCode.ServiceUnavailable, HttpStatusCode.OK])
        {
            Assert.Equal(status, (await registry.TryRegisterAsync("orders-value", RegistryHttp.Schema("Order"))).Status);
        }
    }
}
