namespace Compat.Log.States;

/// <summary>Attaches segment content to a state that was read, so that the state can be written again.</summary>
public sealed class StoredSegments : IDisposable
{
    private readonly Func<Stream> _open;
    private Stream? _tar;

    /// <summary>Attaches the content of a checked file to its state.</summary>
    public StoredSegments(SavedState state, Func<Stream> open)
    {
        _open = open;
        foreach (SavedTopic topic in state.Topics)
        {
            for (int index = 0; index < topic.Partitions.Count; index++)
            {
                List<SavedSegment> segments = topic.Partitions[index].Segments;
                for (int i = 0; i < segments.Count; i++)
                {
                    SavedSegment segment = segments[i];
                    string name = StateWriter.NameOf(topic, index, segment);
                    segments[i] = new SavedSegment(segment.BaseOffset, segment.Length, (destination, position) => Read(name, segment.Length, destination, position));
                }
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _tar?.Dispose();

    // The writer reads each segment once, from its start to its end.
    private int Read(string name, long length, Span<byte> destination, long position)
    {
        if (position == 0 && !TrySkipTo(name))
        {
            // A user has packed the files in another order.
            _tar?.Dispose();
            _tar = Unpacked.Open(_open());
            if (!TrySkipTo(name))
            {
                throw Unpacked.CutOff();
            }
        }

        Tar.Read(_tar!, destination);
        if (position + destination.Length == length)
        {
            Tar.ReadPadding(_tar!, length);
        }

        return destination.Length;
    }

    private bool TrySkipTo(string name)
    {
        while (_tar is not null && Tar.ReadHeader(_tar, out long length) is { } found)
        {
            if (found == name)
            {
                return true;
            }

            StateReader.Skip(_tar, length);
        }

        return false;
    }
}
