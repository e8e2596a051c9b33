using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using Compat.Operations.Filtering;
using Compat.Web.Console.Api;
using Compat.Web.Console.Records.Scanning;
using Compat.Wire;

namespace Compat.Web.Console.Records;

/// <summary>Answers with exact records as NDJSON, CSV or server-sent events. An export ends where the logs ended when it began.</summary>
internal sealed class RecordStream(ConsoleCall call, ListRequest request, TopicScan reader) : IBufferWriter<byte>
{
    private const int RoundRows = 20_000;
    private const int RoundBytes = 2 << 20;

    /// <summary>An event's id grows with the partitions that its round has touched.</summary>
    private const int RoundEvents = 200;

    private const int FlushBytes = 64 << 10;
    private const int PollMs = 100;

    /// <summary>The files have only records, so that an import can read them.</summary>
    private const string WarningHeader = "Compat-Warning";

    private readonly PipeWriter _body = call.Http.Response.BodyWriter;
    private readonly Dictionary<int, long> _moved = [];
    private readonly ScanQuery _query = request.Query;
    private RowStream? _rows;
    private int _unflushed;
    private bool _mayBlock;

    public async Task SendAsync()
    {
        long left = call.Number("limit", 1) ?? long.MaxValue;
        call.CountStream();
        for (bool isFirst = true; left > 0 && (isFirst || request.Follows || reader.HasMore); isFirst = false)
        {
            if (!isFirst && !reader.HasMore)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(PollMs), call.Host.Time, call.Aborted);
                reader.Extend();
            }

            List<Row> found = await reader.NextAsync((int)Math.Min(left, request.IsEvents ? RoundEvents : RoundRows), RoundBytes);
            if (!request.Follows && reader.Ranges.FirstOrDefault(range => range.Problem is not null) is { } missing)
            {
                throw ConsoleException.Unavailable($"The export would lack partition {missing.Partition}. {missing.Problem} The parameter partition selects the others.");
            }

            if (isFirst)
            {
                await DemandReadableAsync(found);
                Start();
            }

            await CheckAsync();
            string? cursor = request.IsEvents && (isFirst || found.Count > 0) ? CursorBefore(found) : null;
            if (isFirst)
            {
                // The first id lets a client that has got no event yet resume without a gap.
                this.Write(cursor is null ? _query.CreateWriter()!.Preamble : Encoding.ASCII.GetBytes($"id: {cursor}\n\n"));
            }

            foreach (Row row in found)
            {
                if (row.Text.IsEmpty)
                {
                    await WriteLargeAsync(row, cursor);
                }
                else
                {
                    StartEvent(row, cursor);
                    this.Write(row.Text.Span);
                    this.Write(cursor is null ? default : "\n"u8);
                }

                if (_unflushed >= FlushBytes)
                {
                    await FlushAsync();
                }
            }

            left -= found.Count;
            await FlushAsync();
        }
    }

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    /// <summary>Before the response has started, Kestrel returns no memory for a hint of 0.</summary>
    public Memory<byte> GetMemory(int sizeHint = 0) => _body.GetMemory(Math.Max(sizeHint, 1));

    public void Advance(int count)
    {
        _body.Advance(count);
        _unflushed += count;
        if (_mayBlock && _unflushed >= FlushBytes)
        {
            FlushAsync().GetAwaiter().GetResult();
        }
    }

    /// <summary>CSV has no form for an error, so after the first byte an unreadable record can only break the download.</summary>
    private async Task DemandReadableAsync(List<Row> rows)
    {
        foreach (Row row in rows.Where(row => _query.Format == RowFormat.Csv && row is { Text.IsEmpty: true, Rank: long.MaxValue }))
        {
            using StoredRecord stored = await StoredRecord.LoadAsync(call, reader.Topic, row.Partition, row.Offset);
        }
    }

    private void Start()
    {
        // A stream that follows the topic gets the records when the transaction has ended.
        if (!request.Follows && reader.DescribeBlocked() is { } warning)
        {
            call.Http.Response.Headers[WarningHeader] = warning;
        }

        bool isCsv = _query.Format == RowFormat.Csv;
        _rows = isCsv ? null : call.StartRows(Demand);
        if (!request.IsEvents)
        {
            call.StartDownload($"{_query.Topic}.{(isCsv ? "csv" : "jsonl")}", contentType: isCsv ? "text/csv; charset=utf-8" : "application/x-ndjson");
        }
    }

    private void Demand() => call.Caller.DemandTopic(AclOperation.Read, _query.Topic);

    /// <summary>Checks the login and the rights before the next rows.</summary>
    private Task CheckAsync() => _rows?.FlushAsync() ?? call.CheckStreamAsync(Demand);

    private async Task FlushAsync()
    {
        if (_unflushed > 0)
        {
            _unflushed = 0;
            await _body.FlushAsync(call.Aborted);
        }

        call.Aborted.ThrowIfCancellationRequested();
    }

    private string CursorBefore(List<Row> rows)
    {
        Cursor cursor = reader.After();
        for (int index = rows.Count - 1; index >= 0; index--)
        {
            cursor.Positions[rows[index].Partition] = rows[index].Offset;
        }

        _moved.Clear();
        return cursor.Format(request.Cursors, reader.Topic.Id);
    }

    private void StartEvent(Row row, string? cursor)
    {
        if (cursor is not null)
        {
            _moved[row.Partition] = row.Offset + 1;
            var id = new StringBuilder("id: ").Append(cursor);
            foreach ((int partition, long position) in _moved)
            {
                id.Append('.').Append(partition).Append('-').Append(position);
            }

            Encoding.UTF8.GetBytes(id.Append("\ndata: ").ToString(), this);
        }
    }

    /// <summary>Sends the text while it is written, so that only the record's batch is in memory.</summary>
    private async Task WriteLargeAsync(Row row, string? cursor)
    {
        using StoredRecord stored = await StoredRecord.LoadAsync(call, reader.Topic, row.Partition, row.Offset);
        await CheckAsync();
        StartEvent(row, cursor);
        RecordText text = _query.Decoding.CreateText(new CallSchemas(call), _query.Topic);
        _mayBlock = true;
        await Worker.Run(() => Scan.WriteLine(_query.CreateWriter()!, this, stored.Record, row.Partition, stored.States, text));
        _mayBlock = false;
        this.Write(cursor is null ? default : "\n"u8);
        await FlushAsync();
    }
}
