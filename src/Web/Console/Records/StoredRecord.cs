using System.Buffers;
using System.Buffers.Binary;
using Compat.Log;
using Compat.Replication.Metadata;
using Compat.Web.Console.Api;
using Compat.Web.Console.Records.Scanning;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Web.Console.Records;

/// <summary>One record with its whole batch in memory. From another broker the batch comes in pieces, so that only one copy of it exists.</summary>
internal sealed class StoredRecord(long offset) : IDisposable
{
    public const string Route = "batch";

    /// <summary>A piece begins with the batch's states and the time at which it is due.</summary>
    private const int PrefixBytes = sizeof(int) + sizeof(long);

    private const int PieceBytes = 64 << 10;
    private const int PieceTimeoutMs = 10_000;

    private readonly BatchBuffer _buffer = new();
    private RecordBatch _batch;

    /// <summary>The header of the batch as it is stored.</summary>
    public RecordBatchHeader Header { get; private set; }

    public RecordStates States { get; private set; }

    public long DueMs { get; private set; }

    /// <summary>A view that is valid until this object is disposed.</summary>
    public Record Record
    {
        get
        {
            foreach (Record record in _batch.Records())
            {
                if (record.Offset == offset)
                {
                    return record;
                }
            }

            throw Compacted(offset);
        }
    }

    /// <summary>Loads the record that the call's path names.</summary>
    public static Task<StoredRecord> LoadAsync(ConsoleCall call, TopicImage topic) => LoadAsync(call, topic, ListRequest.PartitionOf(topic, call.Path("partition")), call.PathNumber("offset"));

    /// <summary>Throws status 404 with the reason if the offset has no record.</summary>
    public static async Task<StoredRecord> LoadAsync(ConsoleCall call, TopicImage topic, int partition, long offset)
    {
        var stored = new StoredRecord(offset);
        int leader = topic.Partitions[partition].Leader;
        try
        {
            if (await LeaderLogs.TryOpenAsync(call, topic, leader) is { } logs)
            {
                await logs.RunAsync(() => stored.ReadLog(logs, partition, 0, int.MaxValue));
            }

            while (!RecordBatch.TryReadSize(stored._buffer.Stored.Written.Span, out int size) || stored._buffer.Stored.Count < size)
            {
                stored.AddPiece(await call.AskAsync(leader, $"topics/{topic.Name}/{Route}/{partition}/{offset}?start={stored._buffer.Stored.Count}", timeoutMs: PieceTimeoutMs));
            }

            stored.Open();
            return stored;
        }
        catch (Exception e)
        {
            stored.Dispose();
            if (e is WireFormatException)
            {
                throw Unreadable(partition, offset, e.Message);
            }

            throw;
        }
    }

    /// <summary>Answers another broker with a piece of a batch.</summary>
    public static async Task AnswerAsync(ConsoleCall call)
    {
        TopicImage topic = call.Topic(AclOperation.Read);
        using var stored = new StoredRecord(call.PathNumber("offset"));
        int partition = ListRequest.PartitionOf(topic, call.Path("partition"));
        stored.ReadLog(await LeaderLogs.OpenAsync(call, topic), partition, (int)(call.Number("start", 0, int.MaxValue) ?? 0), PieceBytes);
        byte[] piece = new byte[PrefixBytes + stored._buffer.Stored.Count];
        BinaryPrimitives.WriteInt32BigEndian(piece, (int)stored.States);
        BinaryPrimitives.WriteInt64BigEndian(piece.AsSpan(sizeof(int)), stored.DueMs);
        stored._buffer.Stored.Written.CopyTo(piece.AsMemory(PrefixBytes));
        await call.Http.Response.Body.WriteAsync(piece, call.Aborted);
    }

    public void Dispose() => _buffer.Dispose();

    private static ConsoleException Compacted(long offset) => ConsoleException.NotFound($"Compaction has removed the record at offset {offset}.");

    private static ConsoleException Unreadable(int partition, long offset, string reason) =>
        new(422, "CORRUPT_MESSAGE", $"The batch at {partition}@{offset} cannot be read. {reason}");

    private void AddPiece(BrokerReply reply)
    {
        ReadOnlySpan<byte> piece = !reply.IsSuccess ? throw reply.ToException()
            : reply.Body.Length > PrefixBytes ? reply.Body.Span
            : throw ConsoleException.Unavailable("The batch was replaced while it was read. Try again.");
        (States, DueMs) = ((RecordStates)BinaryPrimitives.ReadInt32BigEndian(piece), BinaryPrimitives.ReadInt64BigEndian(piece[sizeof(int)..]));
        _buffer.Stored.Write(piece[PrefixBytes..]);
    }

    private void Open()
    {
        var batch = new RecordBatch(_buffer.Stored.Written);
        (Header, _batch) = (batch.Header, _buffer.Open(batch));
        _ = Record;
    }

    private void ReadLog(LeaderLogs logs, int partition, int start, int maxBytes)
    {
        IRecordLog log = logs.Find(partition) ?? throw ConsoleException.Unavailable(logs.ExplainMissing(partition));
        try
        {
            using LogReadResult read = log.Read(offset, 0);
            if (offset < read.LogStartOffset || offset >= read.LogEndOffset)
            {
                throw ConsoleException.Of(ErrorCode.OffsetOutOfRange, offset < read.LogStartOffset
                    ? $"The record at offset {offset} was deleted. Partition {partition} begins at offset {read.LogStartOffset}."
                    : $"Offset {offset} is not written yet. The next record of partition {partition} gets offset {read.LogEndOffset}.");
            }

            RecordBatchHeader header = read.ErrorCode != ErrorCode.None ? throw Unreadable(partition, offset, "Its segment file is damaged, or its disk has failed.")
                : BatchBuffer.HeaderOf(read) is { } found && found.BaseOffset <= offset ? found
                : throw Compacted(offset);
            States = log.StatesOf(header);
            DueMs = log.DueMsOf(header);
            start = Math.Min(start, read.Records.Size);
            Span<byte> piece = _buffer.Stored.Append(Math.Min(maxBytes, read.Records.Size - start));
            if (read.Records.Source is { } file)
            {
                file.Read(start, piece);
            }
            else
            {
                read.Records.Memory.Span.Slice(start, piece.Length).CopyTo(piece);
            }
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            throw ConsoleException.Unavailable($"The log cannot be read: {e.Message}");
        }
    }
}
