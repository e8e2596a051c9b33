using System.Buffers.Binary;
using Compat.Operations.Filtering;
using Compat.Replication.Metadata;
using Compat.Web.Console.Api;
using Compat.Web.Console.Records.Scanning;
using Compat.Wire;

namespace Compat.Web.Console.Records;

/// <summary>One broker's share in a round of reading: the request to it, its work, and its response. Only rows travel, so a search runs where the records are.</summary>
internal sealed class LeaderScan(int brokerId) : RowSource(brokerId)
{
    public const string Route = "scan";

    /// <summary>The time beyond the round's own, for a slow disk and the schema registry.</summary>
    private const int GraceMs = 8000;

    /// <summary>The latest values may need a whole partition's keys for their first row.</summary>
    private const int LatestGraceMs = 120_000;

    /// <summary>The last row of a response has this partition, and a <see cref="FieldPresence"/> for each term as its text.</summary>
    private const int PresenceRow = -1;

    /// <summary>A row with this partition has a <see cref="ScanRange.Blocked"/> as its offset and rank, and the range's index as its text.</summary>
    private const int BlockedRow = -2;

    /// <summary>Leaders up to 0.10.0 send both kinds of row only on request.</summary>
    private const string RowParameters = "presence=true&blocked=true";

    public List<ScanRange> Ranges { get; } = [];

    /// <summary>What each term has seen; empty if nothing was read, and null if the leader has not answered.</summary>
    public byte[]? Presence { get; private set; }

    /// <summary>Answers <see cref="AskAsync"/>.</summary>
    public static async Task AnswerAsync(ConsoleCall call, ScanResources shared)
    {
        TopicImage topic = call.Topic(AclOperation.Read);
        var input = new BinaryReader(new MemoryStream(call.Body.ToArray()));
        ScanQuery query = ScanQuery.Read(input, Decoding.Of(call), TimeRange.Of(call));
        var ranges = new ScanRange[input.ReadInt32()];
        for (int index = 0; index < ranges.Length; index++)
        {
            ScanRange range = ranges[index] = new ScanRange(input.ReadInt32());
            range.Read(input);
        }

        LeaderLogs logs = await LeaderLogs.OpenAsync(call, topic);
        await logs.RunAsync(() => Array.ForEach(ranges, range => Try(logs, range, log => PartitionScan.Resolve(query, log, range))));
        bool hasWork = Array.Exists(ranges, range => range.Left > 0);
        List<Row> rows = [];
        long? frontier = null;
        List<TermFacts> terms = [];
        if (hasWork)
        {
            frontier = await Worker.Compute(() => Read(call, shared, topic, logs, query, ranges, rows, terms));
        }

        rows.AddRange(BlockedRowsOf(ranges));
        rows.Add(new Row(PresenceRow, 0, 0, terms.Select(term => (byte)term.Presence).ToArray()));

        var response = new MemoryStream(rows.Sum(row => row.Text.Length + 24) + (16 * ranges.Length) + 16);
        var output = new BinaryWriter(response);
        Array.ForEach(ranges, range => range.Write(output));
        output.Write(frontier is not null);
        output.Write(frontier ?? 0);
        foreach (Row row in rows)
        {
            output.Write(row.Partition);
            output.Write(row.Offset);
            output.Write(row.Rank);
            output.Write(row.Text.Length);
            output.Write(row.Text.Span);
        }

        await call.Http.Response.Body.WriteAsync(response.GetBuffer().AsMemory(0, (int)response.Length), call.Aborted);
    }

    /// <summary>Has the broker read on, and takes its rows and positions. If it does not answer, its ranges get the problem.</summary>
    public async Task AskAsync(ConsoleCall call, ScanQuery query)
    {
        var request = new MemoryStream();
        var output = new BinaryWriter(request);
        query.Write(output);
        output.Write(Ranges.Count);
        foreach (ScanRange range in Ranges)
        {
            output.Write(range.Partition);
            range.Write(output);
        }

        int timeoutMs = query.MaxMs + (query.IsLatest ? LatestGraceMs : GraceMs);
        string path = $"topics/{query.Topic}/{Route}?{query.Decoding.Query}{query.Times.Query}&{RowParameters}";
        BrokerReply reply = await LeaderLogs.AskAsync(call, Id, path, request.ToArray(), timeoutMs);
        if (!reply.IsSuccess)
        {
            // A broker may not know a new topic yet.
            string problem = reply.Status is 404 or >= 500 ? reply.ToException().Message : throw reply.ToException();
            Ranges.ForEach(range => range.Problem = problem);
            return;
        }

        byte[] bytes = reply.Body.ToArray();
        var response = new MemoryStream(bytes);
        var input = new BinaryReader(response);
        Ranges.ForEach(range => range.Read(input));
        bool hasMore = input.ReadBoolean();
        long frontier = input.ReadInt64();
        Frontier = hasMore ? frontier : null;
        while (response.Position < response.Length)
        {
            (int partition, long offset, long rank, int length) = (input.ReadInt32(), input.ReadInt64(), input.ReadInt64(), input.ReadInt32());
            if (partition == PresenceRow)
            {
                Presence = input.ReadBytes(length);
                return;
            }

            if (partition == BlockedRow)
            {
                Ranges[input.ReadInt32()].Blocked = (offset, rank);
                continue;
            }

            Rows.Enqueue(new Row(partition, offset, rank, bytes.AsMemory((int)response.Position, length)));
            response.Position += length;
        }
    }

    private static IEnumerable<Row> BlockedRowsOf(ScanRange[] ranges)
    {
        for (int index = 0; index < ranges.Length; index++)
        {
            if (ranges[index].Blocked is var (from, to))
            {
                byte[] text = new byte[sizeof(int)];
                BinaryPrimitives.WriteInt32LittleEndian(text, index);
                yield return new Row(BlockedRow, from, to, text);
            }
        }
    }

    private static long? Read(
        ConsoleCall call, ScanResources shared, TopicImage topic, LeaderLogs logs, ScanQuery query, ScanRange[] ranges, List<Row> rows, List<TermFacts> terms)
    {
        using var scan = new Scan(query, new CallSchemas(call), shared.Turns, call.Host.Time, call.Aborted);
        LatestKeys? keys = query.IsLatest ? shared.KeysOf(topic.Id) : null;
        ScanRange[] open = Array.FindAll(ranges, range => range.Left > 0);
        List<PartitionScan> partitions = [];
        foreach (ScanRange range in open)
        {
            Try(logs, range, log =>
            {
                partitions.Add(new PartitionScan(scan, log, range, keys, quota: Math.Min(query.MaxRows, 2 + (query.MaxRows / open.Length))));
                partitions[^1].Peek();
            });
        }

        long? frontier = Merge(partitions, query, rows);
        partitions.ForEach(partition => partition.GiveBack(query, _ => partition.Range));
        terms.AddRange(scan.Filter.Explain());
        return frontier;
    }

    private static void Try(LeaderLogs logs, ScanRange range, Action<IRecordLog> use)
    {
        try
        {
            use(logs.Find(range.Partition) ?? throw new IOException(logs.ExplainMissing(range.Partition)));
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException or WireFormatException)
        {
            range.Problem = e.Message;
        }
    }
}
