using Compat.Platform.Network;

namespace Compat.Operations.States;

/// <summary>Decides whether a state file is a copy of a state.</summary>
public static class StateComparison
{
    private const int ChunkBytes = 256 << 10;

    /// <summary>Whether the file has the same description and the same bytes in all segments. A damaged file has not.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public static bool IsCopy(Func<Stream> openFile, SavedState state, CancellationToken cancellation)
    {
        try
        {
            SavedState stored = StateReader.ReadState(openFile);
            if (!HasSameDescription(stored, state))
            {
                return false;
            }

            using var content = new StoredSegments(stored, openFile);
            return HasSameSegments(stored, state, cancellation);
        }
        catch (StateFileException)
        {
            return false;
        }
    }

    private static bool HasSameDescription(SavedState one, SavedState other)
    {
        using var oneJson = new NativeBuffer();
        using var otherJson = new NativeBuffer();
        StateJson.Write(one, oneJson);
        StateJson.Write(other, otherJson);
        return oneJson.Written.Span.SequenceEqual(otherJson.Written.Span);
    }

    private static bool HasSameSegments(SavedState one, SavedState other, CancellationToken cancellation)
    {
        byte[] oneBuffer = new byte[ChunkBytes];
        byte[] otherBuffer = new byte[ChunkBytes];
        foreach ((SavedSegment oneSegment, SavedSegment otherSegment) in one.Segments.Zip(other.Segments))
        {
            for (long position = 0; position < oneSegment.Length; position += ChunkBytes)
            {
                cancellation.ThrowIfCancellationRequested();
                if (!Read(oneSegment, position, oneBuffer).SequenceEqual(Read(otherSegment, position, otherBuffer)))
                {
                    return false;
                }
            }
        }

        return true;
    }

    private static ReadOnlySpan<byte> Read(SavedSegment segment, long position, byte[] buffer)
    {
        int wanted = (int)Math.Min(buffer.Length, segment.Length - position);
        int count = segment.Content!(buffer.AsSpan(0, wanted), position);
        return buffer.AsSpan(0, count);
    }
}
