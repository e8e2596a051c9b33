namespace Compat.Platform.Network;

/// <summary>
/// A pooled, reference-counted array that frames are slices of. Each slice holds a reference, and the last release returns the
/// array to the pool. A request keeps its reference while anything reads the frame, usually until its response is encoded. An
/// array returned too early would put one client's records into another's topic (KAFKA-19012).
/// </summary>
public sealed class FrameBuffer
{
    private readonly byte[] _array;
    private int _references = 1;
    private RequestMemory? _memory;
    private int _takenBytes;
    private bool _isAbandoned;

    private FrameBuffer(byte[] array) => _array = array;

    /// <summary>The whole array; its contents are undefined until received into.</summary>
    public byte[] Array => _array;

    /// <summary>The size of the array in bytes.</summary>
    public int Capacity => _array.Length;

    /// <summary>A buffer of at least <paramref name="minimumBytes"/>, with one reference, the caller's.</summary>
    public static FrameBuffer Rent(int minimumBytes) => new(LastUsedPool.Shared.Rent(minimumBytes));

    /// <summary>Makes the last release return the frame's share of the request memory.</summary>
    public void ReturnsTo(RequestMemory memory, int bytes) => (_memory, _takenBytes) = (memory, bytes);

    /// <summary>Leaves the array to the garbage collector instead of the pool, because code without a reference may still use it.</summary>
    public void Abandon() => _isAbandoned = true;

    /// <summary>Adds a reference.</summary>
    public void AddReference() => Interlocked.Increment(ref _references);

    /// <summary>Releases a reference. The last one returns the array to the pool.</summary>
    public void Release()
    {
        int left = Interlocked.Decrement(ref _references);
        if (left == 0)
        {
            if (!_isAbandoned)
            {
                LastUsedPool.Shared.Return(_array);
            }

            _memory?.Return(_takenBytes);
        }
        else if (left < 0)
        {
            throw new InvalidOperationException("A frame buffer was released more often than it was referenced.");
        }
    }
}

/// <summary>One request as received, without its length: a slice of a buffer, holding a reference to it.</summary>
/// <param name="Buffer">The buffer, which the frame's receiver must release.</param>
/// <param name="Memory">The bytes of the frame. Handlers patch record batches in place, so they are writable.</param>
public readonly record struct Frame(FrameBuffer Buffer, Memory<byte> Memory);
