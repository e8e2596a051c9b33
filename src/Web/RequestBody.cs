using System.IO.Pipelines;
using Compat.Brokers.Http;
using Microsoft.AspNetCore.Http;

namespace Compat.Web;

/// <summary>A request's body in memory. A large one holds a slot until it is disposed, which bounds the memory of all requests.</summary>
/// <param name="slots">The large bodies that may be in memory at a time.</param>
internal sealed class RequestBody(SemaphoreSlim slots) : IDisposable
{
    private const int SmallBytes = 64 << 10;
    private const int TimeoutSeconds = 30;

    private bool _hasSlot;

    public ReadOnlyMemory<byte> Bytes { get; private set; }

    /// <summary>Reads the body, and replaces the request's stream with one over it. Returns false if it is longer than <paramref name="maxBytes"/>.</summary>
    /// <exception cref="IOException">The body is malformed or incomplete.</exception>
    public async Task<bool> TryReadAsync(HttpRequest request, HttpConnection connection, int maxBytes, TimeProvider time)
    {
        if (request.ContentLength > maxBytes)
        {
            return false;
        }

        if (request.ContentLength is null or 0 && request.Headers.TransferEncoding.Count == 0)
        {
            return true;
        }

        var buffer = new MemoryStream((int)Math.Min(request.ContentLength ?? 0, SmallBytes));
        if (!await TryReadAsync(request, buffer, Math.Min(maxBytes, SmallBytes)) && buffer.Length <= maxBytes)
        {
            await slots.WaitAsync(connection.Aborted);
            _hasSlot = true;
            buffer.Capacity = Math.Max(buffer.Capacity, (int)(request.ContentLength ?? 0));
            using ITimer deadline = time.CreateTimer(_ => connection.Abort(), null, TimeSpan.FromSeconds(TimeoutSeconds), Timeout.InfiniteTimeSpan);
            await TryReadAsync(request, buffer, maxBytes);
        }

        Bytes = buffer.GetBuffer().AsMemory(0, (int)buffer.Length);
        buffer.Position = 0;
        request.Body = buffer;
        return buffer.Length <= maxBytes;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_hasSlot)
        {
            _hasSlot = false;
            slots.Release();
        }
    }

    /// <summary>Reads the rest of the body. Returns false as soon as the buffer has more than <paramref name="maxBytes"/>.</summary>
    private static async Task<bool> TryReadAsync(HttpRequest request, MemoryStream buffer, int maxBytes)
    {
        for (bool isComplete = false; !isComplete && buffer.Length <= maxBytes;)
        {
            ReadResult read = await request.BodyReader.ReadAsync();
            foreach (ReadOnlyMemory<byte> segment in read.Buffer)
            {
                buffer.Write(segment.Span);
            }

            isComplete = read.IsCompleted;
            request.BodyReader.AdvanceTo(read.Buffer.End);
        }

        return buffer.Length <= maxBytes;
    }
}
