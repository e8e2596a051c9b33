namespace Compat.Wire.Records;

/// <summary>
/// The records of a batch, for <c>foreach</c>. A compressed batch is decompressed incrementally into a pooled buffer, which is returned at
/// the end of the loop. Almost nothing else is allocated.
/// </summary>
public readonly struct RecordSequence
{
    private readonly RecordBatch _batch;
    private readonly int _maxRecordBytes;

    internal RecordSequence(in RecordBatch batch, int maxRecordBytes)
    {
        _batch = batch;
        _maxRecordBytes = maxRecordBytes;
    }

    /// <summary>Starts at the first record.</summary>
    /// <exception cref="WireFormatException">The header is invalid.</exception>
    public RecordEnumerator GetEnumerator() => new(_batch, _maxRecordBytes);
}
