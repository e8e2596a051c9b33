using System.Globalization;
using Compat.Platform.Files;

namespace Compat.Log;

/// <summary>When seed data was loaded into the log. Its records keep their timestamps, so their age for retention counts from that time.</summary>
public sealed partial class PartitionLog
{
    private const string LoadedFile = "loaded-at";
    private const long NotRead = -1;

    private long _loadedMs = NotRead;

    /// <summary>Records the current time as the time of loading seed data.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public void MarkLoaded()
    {
        lock (_lock)
        {
            _loadedMs = _context.NowMs;
            _context.Storage.ReplaceAllText(_folder.File(LoadedFile), _loadedMs.ToString(CultureInfo.InvariantCulture), flush: false);
        }
    }

    /// <summary>Returns when the records and their loading time are durable.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public void FlushLoaded()
    {
        Flush();
        _context.Storage.FlushFile(_folder.File(LoadedFile));
        _context.Storage.FlushDirectory(_folder.Path);
    }

    /// <summary>0 for a log without seed data. The file is read only when a segment is old enough for deletion, not at startup.</summary>
    private long LoadedMs()
    {
        if (_loadedMs == NotRead)
        {
            _loadedMs = long.TryParse(_context.Storage.ReadAllText(_folder.File(LoadedFile)), NumberStyles.None, CultureInfo.InvariantCulture, out long ms) ? ms : 0;
        }

        return _loadedMs;
    }
}
