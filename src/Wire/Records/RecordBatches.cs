namespace Compat.Wire.Records;

/// <summary>
/// Consecutive batches in memory, for <c>foreach</c>. A truncated last batch (fewer bytes than it declares) ends the sequence, as in
/// Kafka's clients and logs.
/// </summary>
public readonly struct RecordBatches(ReadOnlyMemory<byte> memory)
{
    /// <summary>Starts at the first batch.</summary>
    public Enumerator GetEnumerator() => new(memory);

    /// <summary>Enumerates the batches without allocating.</summary>
    public struct Enumerator
    {
        private ReadOnlyMemory<byte> _rest;

        internal Enumerator(ReadOnlyMemory<byte> memory)
        {
            _rest = memory;
        }

        /// <summary>The current batch.</summary>
        public RecordBatch Current { get; private set; }

        /// <summary>The bytes consumed so far, excluding a truncated batch.</summary>
        public int Position { get; private set; }

        /// <summary>Advances to the next complete batch.</summary>
        /// <exception cref="WireFormatException">The next batch has an impossible length or another magic than 2.</exception>
        public bool MoveNext()
        {
            if (!RecordBatch.TryReadSize(_rest.Span, out int size) || size > _rest.Length)
            {
                return false;
            }

            Current = new RecordBatch(_rest);
            _rest = _rest[size..];
            Position += size;
            return true;
        }
    }
}
