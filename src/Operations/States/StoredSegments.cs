namespace Compat.Operations.States;

/// <summary>Attaches segment content to a state that was read, so that the state can be written again.</summary>
public sealed class StoredSegments : IDisposable
{
    private readonly Func<Stream> _open;
    private ArchiveReader? _tar;

    /// <summary>Attaches the content of a checked file to its state.</summary>
    public StoredSegments(SavedState state, Func<Stream> open)
    {
        _open = open;
        foreach ((string name, SavedSegment segment) in StateWriter.EntriesOf(state))
        {
            segment.Content = (destination, position) => Read(name, destination, position);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _tar?.Dispose();

    // The writer reads each segment once, from its start to its end.
    private int Read(string name, Span<byte> destination, long position)
    {
        if (position == 0 && !TrySkipTo(name))
        {
            // A user has packed the files in another order.
            _tar?.Dispose();
            _tar = new ArchiveReader(_open());
            if (!TrySkipTo(name))
            {
                throw Unpacked.CutOff();
            }
        }

        _tar!.Read(destination);
        return destination.Length;
    }

    private bool TrySkipTo(string name)
    {
        while (_tar is not null && _tar.MoveNext())
        {
            if (_tar.Name == name)
            {
                return true;
            }
        }

        return false;
    }
}
