using System.Buffers;
using Compat.Brokers.Hosting;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Tools.Tests;

public sealed class DumpLogToolTests : IDisposable
{
    private const string Log = "00000000000000000000.log";
    private const long Time = 1767225600000;

    private readonly TemporaryDirectory _directory = new();

    // Kafka prints these lines, with this checksum, for the same record.
    [Fact]
    public async Task A_batch_and_its_record_are_printed_as_in_Kafka()
    {
        string path = Write(Log, Batch(0, "a"u8.ToArray(), "plain"u8.ToArray()));
        string head = $"Dumping {path}\nLog starting offset: 0\n"
            + "baseOffset: 0 lastOffset: 0 count: 1 baseSequence: -1 lastSequence: -1 producerId: -1 producerEpoch: -1 partitionLeaderEpoch: 0 isTransactional: false "
            + "isControl: false deleteHorizonMs: OptionalLong.empty position: 0 CreateTime: 1767225600000 size: 74 magic: 2 compresscodec: none crc: 2713890107 isvalid: true\n";

        Assert.Equal(head, (await Run(path)).Succeeded());
        Assert.Equal($"{head}| offset: 0 CreateTime: {Time} keySize: 1 valueSize: 5 sequence: -1 headerKeys: [] key: a payload: plain\n", (await Run(path, "--print-data-log")).Succeeded());
        Assert.Equal($"{head}| key: a payload: plain\n", (await Run(path, "--print-data-log", "--skip-record-metadata")).Succeeded());
        Assert.EndsWith("\"headerKeys\":[],\"key\":\"a\",\"payload\":\"plain\"}\n]\n", (await Run(path, "--print-data-log", "--output", "json")).Out);
    }

    [Fact]
    public async Task Damage_and_gaps_are_reported()
    {
        byte[] flipped = Batch(5, null, [1, 2, 3]);
        flipped[^2] ^= 1;
        string path = Write(Log, [.. Batch(2, null, []), .. flipped, .. Batch(6, null, [])[..38]]);

        ToolResult result = await Run(path, "--deep-iteration");

        Assert.Equal((0, $"Non-consecutive offsets in {path}\n  -1 is followed by 2\n  2 is followed by 5\n"), (result.ExitCode, result.Error));
        Assert.Matches($"isvalid: false\n.*\nFound 38 invalid bytes at the end of {Log}\n$", result.Out);
        Assert.Equal(1, (await Run(path, "--strict")).ExitCode);
        Assert.EndsWith("isvalid: true\n", (await Run(path, "--max-bytes", "100")).Succeeded());
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(1, 1)]
    public async Task Zeros_after_the_last_batch_are_no_damage(byte lastByte, int exitCode)
    {
        string path = Write(Log, [.. Batch(0, null, []), .. new byte[100_000], lastByte]);

        Assert.Equal(exitCode, (await Run(path, "--strict")).ExitCode);
    }

    [Fact]
    public async Task Indexes_are_compared_with_the_segment()
    {
        Write(Log, [.. Batch(0, null, []), .. Batch(1, null, []), .. Batch(2, null, [])]);
        string offsets = Write("00000000000000000000.index", Convert.FromHexString("0000000100000044" + "0000000700000088" + "0000000000000000"));
        string times = Write("00000000000000000000.timeindex", Convert.FromHexString($"{Time:X16}00000001" + $"{Time + 1:X16}00000002"));

        Assert.Equal(
            new ToolResult(0, $"Dumping {offsets}\noffset: 1 position: 68\noffset: 7 position: 136\n", $"Mismatches in :{offsets}\n  Index offset: 7, log offset: 2\n"), await Run(offsets));
        Assert.Equal(
            new ToolResult(0, $"Dumping {times}\n", $"Found timestamp mismatch in :{times}\n  Index timestamp: {Time + 1}, log timestamp: {Time}\n"), await Run(times, "--verify-index-only"));
        Assert.EndsWith($"{times} passed sanity check.\n", (await Run($"{offsets},{times}", "--index-sanity-check")).Succeeded());
        Assert.Contains("is corrupt, found 3 bytes", (await Run(Write("00000000000000000000.index", [1, 2, 3]), "--index-sanity-check")).Error);
    }

    [Fact]
    public async Task Aborted_transactions_and_markers_are_printed()
    {
        string index = Write("00000000000000000000.txnindex", Convert.FromHexString($"0000{1:X16}{3:X16}{4:X16}{5:X16}"));
        string log = Write(Log, new EndTransactionMarker(ControlRecordType.Abort, 9).ToBatch(Time, producerId: 1, producerEpoch: 0));

        Assert.EndsWith("\nversion: 0 producerId: 1 firstOffset: 3 lastOffset: 4 lastStableOffset: 5\n", (await Run(index)).Succeeded());
        Assert.EndsWith("headerKeys: [] endTxnMarker: ABORT coordinatorEpoch: 9\n", (await Run(log, "--print-data-log")).Succeeded());
    }

    [Fact]
    public async Task Records_of_coordinators_are_decoded()
    {
        byte[] key = Encode(2, new GroupMetadataKey { Group = "g" }, 0);
        var group = new GroupMetadataValue { ProtocolType = "consumer", Members = [new() { Subscription = Encode(0, new ConsumerProtocolSubscription { Topics = ["t"] }, 0) }] };
        string groups = Write(Log, [.. Batch(0, key, Encode(3, group, 3)), .. Batch(1, key, null), .. Batch(2, "k000"u8.ToArray(), []), .. Batch(3, key, [0, 3, 0])]);

        string output = (await Run(groups, "--offsets-decoder")).Succeeded();

        Assert.Contains("""key: {"type":"2","data":{"group":"g"}} payload: {"version":"3","data":{"protocolType":"consumer","generation":0,""", output);
        Assert.Contains("""subscription":{"topics":["t"],"userData":null},"assignment":""}]}}""", output);
        Assert.Contains("}} payload: <DELETE>\n", output);
        Assert.Contains("key: Unknown record type 27440 at offset 2, skipping.\n", output);
        Assert.Contains("key: Error at offset 3, skipping.", output);

        var state = new TransactionLogValue { TransactionStatus = 1, ClientTransactionVersion = 2 };
        string transactions = Write(Log, Batch(0, Encode(0, new TransactionLogKey { TransactionalId = "t" }, 0), Encode(1, state, 1)));
        Assert.Matches(
            """{"producerId":0,"producerEpoch":0,.*"transactionStatus":"Ongoing",.*"clientTransactionVersion":2}}""", (await Run(transactions, "--transaction-log-decoder")).Succeeded());
    }

    [Theory]
    [InlineData(10485760, "1.048576E7")]
    [InlineData(1e-20, "1.0E-20")]
    [InlineData(double.NaN, "\"NaN\"")]
    public void A_quota_is_printed_as_a_Java_double(double quota, string text) =>
        Assert.Contains($"\"value\":{text},", Operations.Values.WireJson.Of(new ClientQuotaRecord { Value = quota }.ListFields(0)));

    [Fact]
    public async Task Snapshots_of_a_real_broker_are_printed()
    {
        using var node = new FormattedNode();
        (await node.FormatAsync("-s")).Succeeded();
        await using (Broker broker = await node.StartAsync())
        {
            (await ToolCall.RunAsync("send", "-b", node.Address, "orders", "a")).Succeeded();
        }

        string snapshot = Directory.GetFiles(Path.GetDirectoryName(node.First)!, "*.snapshot", SearchOption.AllDirectories).Single(path => path.Contains("orders-0", StringComparison.Ordinal));
        Assert.Matches(@"\nproducerId: \d+ producerEpoch: 0 coordinatorEpoch: -1 currentTxnFirstOffset: OptionalLong.empty .* lastOffset: 0 offsetDelta: 0 ", (await Run(snapshot)).Succeeded());
        Assert.Matches(
            """(?s)\nSnapshot end offset: 0, epoch: 0\n.*\[] KRaftVersion {"version":0,"kRaftVersion":1}\n.*\[] SnapshotFooter {"version":0}\n$""",
            (await Run(node.Snapshot, "--cluster-metadata-decoder")).Succeeded());
    }

    [Theory]
    [InlineData("copy.log", 1, "Exception in thread \"main\" java.lang.NumberFormatException: For input string: \"copy\"")]
    [InlineData(Log, 1, $"Exception in thread \"main\" java.nio.file.NoSuchFileException: {Log}")]
    [InlineData("meta.properties", 0, "Ignoring unknown file meta.properties")]
    public async Task Wrong_files_are_named(string file, int exitCode, string message)
    {
        ToolResult result = await Run(file);

        Assert.Equal((exitCode, message), (result.ExitCode, result.FirstErrorLine));
    }

    public void Dispose() => _directory.Dispose();

    private static Task<ToolResult> Run(string files, params string[] arguments) => ToolCall.RunAsync("dump-log", ["--files", files, .. arguments]);

    private static byte[] Batch(long offset, byte[]? key, byte[]? value)
    {
        using var builder = new RecordBatchBuilder { BaseOffset = offset, PartitionLeaderEpoch = 0 };
        builder.Append(Time, key, value);
        return builder.Build();
    }

    private static byte[] Encode(short prefix, IWireMessage message, short version)
    {
        var buffer = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(buffer);
        writer.WriteInt16(prefix);
        message.Write(ref writer, version);
        writer.Flush();
        return buffer.WrittenSpan.ToArray();
    }

    private string Write(string name, byte[] bytes)
    {
        string path = Path.Combine(_directory.Path, name);
        File.WriteAllBytes(path, bytes);
        return path;
    }
}
