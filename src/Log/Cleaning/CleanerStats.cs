namespace Compat.Log.Cleaning;

/// <summary>The statistics of one cleaning run on one log.</summary>
public sealed class CleanerStats
{
    /// <summary>Bytes of records read to learn the latest offset of each key.</summary>
    public long MapBytesRead { get; internal set; }

    /// <summary>Bytes of records read while copying.</summary>
    public long BytesRead { get; internal set; }

    /// <summary>Bytes of retained records.</summary>
    public long BytesWritten { get; internal set; }

    /// <summary>Records in the batches that were read while copying.</summary>
    public long RecordsRead { get; internal set; }

    /// <summary>Retained records.</summary>
    public long RecordsWritten { get; internal set; }

    /// <summary>Records dropped because they have no key.</summary>
    public long KeylessRecords { get; internal set; }

    /// <summary>The used fraction of the key map, 0 to 1.</summary>
    public double BufferUtilization { get; internal set; }

    /// <summary>The duration of the run.</summary>
    public TimeSpan Elapsed { get; internal set; }
}
