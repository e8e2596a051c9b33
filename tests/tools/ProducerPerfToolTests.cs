using Compat.Tools.Producing;

namespace Compat.Tools.Tests;

public sealed class ProducerPerfToolTests(SharedKafka shared)
{
    // The expected letters and keys are those that Kafka's tool sends.
    [Theory]
    [InlineData("--record-size 12", "null=YQHHNEBSEPDN null=SEIFGAMSUJXK null=OLTXSPLGHDIO")]
    [InlineData("--record-size 12 --key-distribution random --record-key-range 100 --random-seed 7", "88=IJXVVXTJMKFM 87=ZOVJVVZLQEDJ 31=DZSHXTCHFJPO")]
    [InlineData("--payload-monotonic --key-distribution range --record-key-range 2 --command-property acks=1 linger.ms=0", "0=0 1=1 0=2")]
    [InlineData("--payload-file payloads.txt", "null=second null=second null=first")]
    [InlineData("--payload-file payloads.txt --payload-delimiter s --transaction-duration-ms 1000", "null=t\n null=t\n null=fir")]
    public async Task Records_and_summary_are_those_of_Kafka(string arguments, string expected)
    {
        string topic = await shared.CreateTopicAsync();

        string output = (await Run(topic, arguments)).Succeeded();

        Assert.Matches(
            @"(?m)^3 records sent, \d+\.\d{6} records/sec \(\d+\.\d\d MB/sec\), \d+\.\d\d ms avg latency, \d+\.00 ms max latency, \d+ ms 50th, \d+ ms 95th, \d+ ms 99th, \d+ ms 99\.9th\.\n\z",
            output);
        await shared.Kafka.Topic(topic).ShouldHaveAsync(3);
        Assert.Equal(expected, await ConsoleProducerToolTests.ReadAsync(shared, topic));
    }

    [Fact]
    public void A_throughput_of_NaN_is_no_limit() => Assert.True(new Producing.Throttle(double.NaN, TimeProvider.System).WaitAsync(1, CancellationToken.None).IsCompleted);

    [Fact]
    public async Task Warm_up_and_metrics_add_their_lines()
    {
        string output = (await Run(await shared.CreateTopicAsync(), "--record-size 5 --warmup-records 1 --print-metrics")).Succeeded();

        Assert.Matches(@"(?s)^Warmup first 1 records\..*\n2 steady state records sent.*\n\nMetric Name +Value\n.*record-send-total:\{client-id=perf-producer-client\} +: 3\.000\n", output);
    }

    [Fact]
    public async Task Failed_records_are_reported_and_not_counted()
    {
        ToolResult result = await Run(await shared.CreateTopicAsync(), "--record-size 500 --command-property max.request.size=200");

        Assert.Equal(0, result.ExitCode);
        Assert.Equal("0 records sent, 0.000000 records/sec (0.00 MB/sec), NaN ms avg latency, 0.00 ms max latency, 0 ms 50th, 0 ms 95th, 0 ms 99th, 0 ms 99.9th.\n", result.Out);
        Assert.Equal(3, result.Error.Split("RecordTooLargeException").Length - 1);
    }

    [Theory]
    [InlineData("--print-metrics", "one of the arguments --record-size --payload-file --payload-monotonic is required")]
    [InlineData("--record-size 1 --num-records 0", "--num-records should be greater than zero.")]
    [InlineData("--record-size 1 --warmup-records 3", "must be strictly fewer than the number of records")]
    [InlineData("--record-size 1 --key-distribution range", "--record-key-range is required when")]
    [InlineData("--record-size 1 --throughput fast", "could not convert 'fast' to Double")]
    [InlineData("--record-size 1 --command-property acks", "Invalid property: acks")]
    [InlineData("--payload-file absent.txt", "File does not exist or empty file provided.")]
    public async Task Wrong_use_is_refused(string arguments, string message)
    {
        ToolResult result = await Run("unused", arguments);

        Assert.Equal(1, result.ExitCode);
        Assert.Contains(message, result.Error);
    }

    [Fact]
    public void Percentiles_are_exact()
    {
        var statistics = new LatencyStatistics(startMs: 0);
        for (int latency = 1; latency <= 2000; latency++)
        {
            statistics.Add(latency, bytes: 1024);
        }

        Assert.Equal(
            "2000 records sent, 1000.000000 records/sec (0.98 MB/sec), 1000.50 ms avg latency, 2000.00 ms max latency, 1001 ms 50th, 1901 ms 95th, 1981 ms 99th, 1999 ms 99.9th.",
            statistics.DescribeTotal(nowMs: 2000, "records"));
    }

    private async Task<ToolResult> Run(string topic, string arguments)
    {
        using var call = new ToolCall { Files = { ["payloads.txt"] = "first\nsecond\nthird\n" } };
        return await call.StartAsync("producer-perf-test", ["--bootstrap-server", shared.Address, "--topic", topic, "--num-records", "3", "--throughput", "-1", .. arguments.Split(' ')]);
    }
}
