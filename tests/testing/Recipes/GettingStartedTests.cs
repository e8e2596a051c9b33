using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Compat.Testing.Tests.Recipes;

/// <summary>The program of the first guide. <see cref="PageTests"/> compares the marked lines with the page.</summary>
public class GettingStartedTests
{
    [Fact]
    public async Task The_program_prints_its_record()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        using var output = new StringWriter();

        await Task.Run(new GuideProgram(kafka.BootstrapServers, output).RunAsync).WaitAsync(Eventually.Patience);

        Assert.Equal("hello", output.ToString().Trim());
        Assert.Equal(3, kafka.PartitionsOf("greetings"));
    }

    private sealed record GuideProgram(string Servers, TextWriter Console)
    {
        public async Task RunAsync()
        {
            // recipe
            using var admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = Servers }).Build();
            await admin.CreateTopicsAsync([new TopicSpecification { Name = "greetings", NumPartitions = 3 }]); // throws if it exists

            using var producer = new ProducerBuilder<string, string>(new ProducerConfig { BootstrapServers = Servers }).Build();
            await producer.ProduceAsync("greetings", new() { Key = "1", Value = "hello" });

            using var consumer = new ConsumerBuilder<string, string>(
                new ConsumerConfig { BootstrapServers = Servers, GroupId = "app", AutoOffsetReset = AutoOffsetReset.Earliest }).Build();
            consumer.Subscribe("greetings");
            Console.WriteLine(consumer.Consume().Message.Value);
            consumer.Close();
            // end
        }
    }
}
