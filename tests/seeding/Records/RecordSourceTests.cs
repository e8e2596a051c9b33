using System.Buffers;
using System.Text;
using Compat.Operations.Records;
using Compat.Server.Hosting;
using Compat.Testing;
using Compat.Wire.Records;
using CsCheck;

namespace Compat.Seeding.Tests.Records;

public sealed class RecordSourceTests : IDisposable
{
    private const string Good = """{"key":"a","value":"b"}""" + "\n";

    private readonly TemporaryDirectory _directory = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Every_way_to_save_a_file_gives_the_same_records()
    {
        const string Lines = """
            {"key":"42","value":{"total":12.50},"headers":{"trace":"1"},"timestamp":"2026-05-01T12:00:00Z"}

            {"value": {"a": 1}
              , "headers": [{"key": "trace", "value": "é"}], "timestamp": 5, "offset": 17
            }
            {"key_base64":"YQ==","ts":7}{"state":"aborted"}
            """;
        byte[] plain = Encoding.UTF8.GetBytes(Lines);
        Write("plain.jsonl", plain);
        Write("windows.jsonl", [.. Encoding.UTF8.Preamble, .. Encoding.UTF8.GetBytes(Lines.ReplaceLineEndings("\r\n") + "\r\n")]);
        Write("wide.jsonl.gz", Pack(CompressionType.Gzip, [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(Lines)]));
        Write("packed.jsonl.zst", Pack(CompressionType.Zstd, plain));
        await using TestKafka kafka = await StartAsync();

        foreach (string topic in (string[])["plain", "windows", "wide", "packed"])
        {
            Assert.Equal(
                [(0, "42", """{"total":12.50}""", "1", 1_777_636_800_000), (1, null, """{"a": 1}""", "é", 5), (2, "a", null, null, 7)],
                (await kafka.Topic(topic).ReadAsync()).Select(record => (record.Offset, record.Key, record.Value, record.Header("trace"), record.Timestamp.ToUnixTimeMilliseconds())));
        }
    }

    [Fact]
    public async Task An_undeclared_topic_gets_the_partitions_that_its_records_name()
    {
        Write("a.jsonl", """{"topic":"t","value":"now"} {"topic":"t","value":"next"}"""u8);
        Write("b.jsonl", """{"topic":"t","partition":4,"value":"earlier","timestamp":"-2h"}"""u8);
        await using TestKafka kafka = await StartAsync(brokers: 3);

        KafkaRecord[] records = [.. (await kafka.Topic("t").ReadAsync()).OrderBy(record => record.Partition)];
        Assert.Equal(5, kafka.PartitionsOf("t"));
        Assert.Equal([0, 1, 4], records.Select(record => record.Partition));
        Assert.Equal(TimeSpan.FromHours(2), records[0].Timestamp - records[2].Timestamp);
    }

    [Fact]
    public async Task Records_keep_their_order_across_batches()
    {
        string[] values = [.. Enumerable.Range(0, 3000).Select(index => $"{index}".PadRight(index == 1500 ? 900_000 : index % 300))];
        Write("many.jsonl", Encoding.UTF8.GetBytes(string.Concat(values.Select(value => $$"""{"value":"{{value}}"}""" + "\n"))));
        await using TestKafka kafka = await StartAsync();

        Assert.Equal(values, (await kafka.Topic("many").ReadAsync()).Select(record => record.Value));
    }

    [Theory]
    [InlineData("{\"key\":\"a\",\"value\":\"\u00FF\"}", "value_base64")]
    [InlineData("""{"key":"a","value":}""", "not valid JSON")]
    [InlineData("""{"key":"a","valeu":1}""", "\"valeu\" is unknown")]
    [InlineData("""{"key":"a","partition":2}""", "has no partition 2")]
    [InlineData("""{"topic":"other","partition":2000000000}""", "needs a declaration")]
    [InlineData("""{"value":"b"}""", "needs a key")]
    [InlineData("""{"key":"a","value":"0123456789012345678901234567890123456789"}""", "max.message.bytes")]
    [InlineData("""{"key":"a","timestamp":"yesterday"}""", "is not a time")]
    [InlineData("""{"key":"a","value":{},"value_schema_id":1}""", "names a schema")]
    [InlineData("""{"topic":"a b"}""", "Topic name is invalid")]
    [InlineData("""{"topic":"__consumer_offsets"}""", "is internal")]
    public async Task A_wrong_record_is_refused_with_file_and_line(string line, string reason)
    {
        Write("topics.yaml", "topics: { orders: { partitions: 2, configs: { cleanup.policy: compact, max.message.bytes: 100 } } }"u8);
        Write("orders.jsonl", Encoding.Latin1.GetBytes($"{Good}\n{line}\n{Good}"));

        string message = (await Assert.ThrowsAsync<BrokerStartException>(() => StartAsync())).Message;
        Assert.Contains("orders.jsonl:3: ", message, StringComparison.Ordinal);
        Assert.Contains(reason, message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_compressed_file_that_is_cut_after_a_line_is_refused()
    {
        Write("orders.jsonl.gz", Pack(CompressionType.Gzip, Encoding.UTF8.GetBytes(Good)).AsSpan(..^8));

        Assert.Contains("orders.jsonl.gz: The file ends too early", (await Assert.ThrowsAsync<BrokerStartException>(() => StartAsync())).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_size_of_a_record_is_that_of_its_batch() => Gen.Select(Gen.Int[0, 200], Gen.Int[0, 20_000], Gen.Int[0, 70]).ForAll((key, value, headers) =>
    {
        var record = new RecordLine { Key = { Bytes = new byte[key] }, Value = { Bytes = new byte[value] }, Headers = [.. Enumerable.Repeat(new RecordHeader("é", null), headers)] };
        using var batch = new RecordBatchBuilder();
        batch.Append(1, record.Key.Bytes, record.Value.Bytes, record.Headers);
        return batch.UncompressedSize == record.BatchSize();
    });

    private static byte[] Pack(CompressionType type, byte[] content)
    {
        var packed = new ArrayBufferWriter<byte>();
        Compression.Of(type).Compress(content, packed);
        return packed.WrittenSpan.ToArray();
    }

    private void Write(string name, ReadOnlySpan<byte> content) => File.WriteAllBytes(Path.Combine(_directory.Path, name), content);

    private Task<TestKafka> StartAsync(int brokers = 1) => TestKafka.StartAsync(new() { Brokers = brokers, From = [_directory.Path] }, Token);
}
