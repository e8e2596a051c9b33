namespace Compat.Wire.Records;

/// <summary>Enumerates the records of one batch. It must be disposed, which <c>foreach</c> does.</summary>
public ref struct RecordEnumerator
{
    private readonly RecordBatchHeader _header;
    private readonly DecompressedRecords? _decompressed;
    private ReadOnlySpan<byte> _records;
    private int _position;
    private int _left;

    internal RecordEnumerator(scoped in RecordBatch batch, int maxRecordBytes)
    {
        _header = batch.Header;
        _left = _header.RecordCount;
        if (_left < 0)
        {
            throw new WireFormatException($"A record batch claims {_left} records.");
        }

        if (_header.CompressionType == CompressionType.None || _left == 0)
        {
            _records = batch.Payload.Span;
            return;
        }

        _decompressed = new DecompressedRecords(batch, maxRecordBytes);
    }

    /// <summary>The current record, valid until the next <see cref="MoveNext"/>.</summary>
    public Record Current { get; private set; }

    /// <summary>Advances to the next record.</summary>
    /// <exception cref="WireFormatException">
    /// The next record is malformed, or the batch has fewer or more records than it claims.
    /// </exception>
    public bool MoveNext()
    {
        if (_left == 0)
        {
            return false;
        }

        Decompress();
        Current = RecordParser.Parse(_records, ref _position, _header);
        _left--;
        if (_left == 0 && HasMore())
        {
            throw new WireFormatException("A record batch has bytes after its last record.");
        }

        return true;
    }

    /// <summary>Returns the buffer of a compressed batch to the pool.</summary>
    public readonly void Dispose() => _decompressed?.Dispose();

    private void Decompress()
    {
        if (_decompressed is not null)
        {
            _records = _decompressed.Skip(_position);
            _position = 0;
        }
    }

    private readonly bool HasMore() => _position < _records.Length || (_decompressed is not null && _decompressed.HasMore());
}
