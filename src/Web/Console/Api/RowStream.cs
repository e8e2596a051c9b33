using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Compat.Web.Console.Api;

/// <summary>A response of any length: JSON objects as NDJSON lines or as server-sent events. Each flush first checks the caller's login and rights.</summary>
internal sealed class RowStream
{
    /// <summary>Proxies close a response that is silent for a minute.</summary>
    private const int HeartbeatSeconds = 15;

    private readonly ConsoleCall _call;
    private readonly Action _demand;
    private readonly ArrayBufferWriter<byte> _buffer = new(4096);
    private long _sentAt;

    internal RowStream(ConsoleCall call, Action demand)
    {
        _call = call;
        _demand = demand;
        IsEvents = call.Accepts("text/event-stream");
        call.Http.Response.ContentType = IsEvents ? "text/event-stream" : "application/x-ndjson";
        call.Http.Response.Headers["X-Accel-Buffering"] = "no";
    }

    /// <summary>Whether the rows are server-sent events. Their client resumes with the header Last-Event-ID.</summary>
    public bool IsEvents { get; }

    /// <summary>Buffers an object. The id and the name appear only in events, and must not contain line breaks.</summary>
    public void Write<T>(T row, JsonTypeInfo<T> type, string? id = null, string? name = null)
    {
        StartRow(id, name);
        JsonReply.Write(_buffer, row, type);
        EndRow();
    }

    /// <summary>Buffers a Kafka record, which is written by hand.</summary>
    public void Write(Action<Utf8JsonWriter> members, string? id = null, string? name = null)
    {
        StartRow(id, name);
        JsonReply.Write(_buffer, members);
        EndRow();
    }

    /// <summary>Sends the buffered rows. It waits while the client is slow, and throws when the client has gone. The rest is sent when the handler returns.</summary>
    public async Task FlushAsync()
    {
        await _call.CheckStreamAsync(_demand);
        TimeProvider time = _call.Host.Time;
        if (_buffer.WrittenCount == 0 && IsEvents && time.GetElapsedTime(_sentAt).TotalSeconds >= HeartbeatSeconds)
        {
            _buffer.Write(":\n\n"u8);
        }

        if (_buffer.WrittenCount > 0 || !_call.Http.Response.HasStarted)
        {
            _sentAt = time.GetTimestamp();
            await _call.Http.Response.Body.WriteAsync(_buffer.WrittenMemory, _call.Aborted);
            _buffer.ResetWrittenCount();
        }
    }

    /// <summary>Flushes and then pauses, for a stream that waits for new rows.</summary>
    public async Task WaitAsync(int milliseconds)
    {
        await FlushAsync();
        await Task.Delay(TimeSpan.FromMilliseconds(milliseconds), _call.Host.Time, _call.Aborted);
    }

    /// <summary>Ends the stream with an error as its last row. Buffered rows are dropped, because the caller may have lost the right to them.</summary>
    internal Task FailAsync(ConsoleException error)
    {
        _buffer.ResetWrittenCount();
        Write(error.ToReply(), ApiJson.Default.ErrorReply, name: "error");
        return _call.Http.Response.Body.WriteAsync(_buffer.WrittenMemory).AsTask();
    }

    private void StartRow(string? id, string? name)
    {
        if (!IsEvents)
        {
            return;
        }

        if (name is not null)
        {
            Encoding.UTF8.GetBytes($"event: {name}\n", _buffer);
        }

        if (id is not null)
        {
            Encoding.UTF8.GetBytes($"id: {id}\n", _buffer);
        }

        _buffer.Write("data: "u8);
    }

    private void EndRow() => _buffer.Write(IsEvents ? "\n\n"u8 : "\n"u8);
}
