using Compat.Platform.Files;

namespace Compat.Log.Segments;

/// <summary>
/// The transactions that a segment's markers aborted, in marker order. The file exists only if there are any. Entries are written
/// immediately. On a full disk the write is deferred, because the marker is already in the log and cannot be undone. The segment is not
/// durable until the write succeeds.
/// </summary>
internal sealed class TransactionIndex(SegmentFiles files, bool mayExist)
{
    // The number of trailing entries that a full disk rejected. Appends, flushes and truncations lock the files to access it.
    private int _unwritten;

    // Replaced, never changed: readers hold no lock. Null until the file was read.
    private AbortedTransactions? _entries = mayExist ? null : AbortedTransactions.None;

    private AbortedTransactions Entries => Volatile.Read(ref _entries) ?? Load();

    /// <summary>Whether no transaction of the segment was aborted.</summary>
    public bool IsEmpty => Entries.Count == 0;

    /// <summary>Adds aborted transactions in the order of their last offsets, which are greater than those before.</summary>
    public void Append(params ReadOnlySpan<AbortedTransaction> transactions)
    {
        lock (files)
        {
            Volatile.Write(ref _entries, Entries.Add(transactions));
            _unwritten += transactions.Length;
            try
            {
                Write();
            }
            catch (StorageFullException)
            {
                // Persist tries again.
            }
        }
    }

    /// <summary>Writes the entries that are not in the file yet.</summary>
    /// <exception cref="StorageFullException">The disk is still full.</exception>
    public void Persist()
    {
        if (Volatile.Read(ref _unwritten) > 0)
        {
            lock (files)
            {
                Write();
            }
        }
    }

    /// <summary>
    /// Adds to <paramref name="result"/> the transactions that overlap the offsets from one to another.
    /// </summary>
    /// <returns>True when no later segment can hold another one.</returns>
    public bool Collect(long fetchOffset, long upperBoundOffset, List<AbortedTransaction> result)
    {
        AbortedTransactions entries = Entries;
        foreach (AbortedTransaction transaction in entries.Span[entries.FirstEndedAtOrAfter(fetchOffset)..])
        {
            if (transaction.FirstOffset < upperBoundOffset)
            {
                result.Add(transaction);
            }

            if (transaction.LastStableOffset >= upperBoundOffset)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Removes the transactions whose marker is at or after an offset.</summary>
    public void TruncateTo(long offset)
    {
        lock (files)
        {
            AbortedTransactions entries = Entries;
            int keep = entries.FirstEndedAtOrAfter(offset);
            if (keep == entries.Count)
            {
                return;
            }

            int written = entries.Count - _unwritten;
            if (keep < written)
            {
                using IStorageFile file = files.OpenOrCreate(LogFileNames.TransactionIndexSuffix);
                file.Truncate((long)keep * AbortedTransaction.EntrySize);
            }

            _unwritten = Math.Max(0, keep - written);
            Volatile.Write(ref _entries, entries.Take(keep));
        }
    }

    /// <summary>Clears the index, because the segment is read again from its beginning.</summary>
    public void Reset()
    {
        lock (files)
        {
            files.Delete(LogFileNames.TransactionIndexSuffix);
            _unwritten = 0;
            Volatile.Write(ref _entries, AbortedTransactions.None);
        }
    }

    /// <summary>Makes the file durable, if there is one.</summary>
    public void Flush()
    {
        if (!IsEmpty)
        {
            Persist();
            using IStorageFile file = files.Open(LogFileNames.TransactionIndexSuffix);
            file.Flush();
        }
    }

    private void Write()
    {
        if (_unwritten == 0)
        {
            return;
        }

        ReadOnlySpan<AbortedTransaction> entries = Entries.Span;
        int written = entries.Length - _unwritten;
        byte[] bytes = new byte[_unwritten * AbortedTransaction.EntrySize];
        for (int index = 0; index < _unwritten; index++)
        {
            entries[written + index].Write(bytes.AsSpan(index * AbortedTransaction.EntrySize));
        }

        using (IStorageFile file = files.OpenOrCreate(LogFileNames.TransactionIndexSuffix))
        {
            file.Write(bytes, (long)written * AbortedTransaction.EntrySize);
        }

        _unwritten = 0;
    }

    // Reading stops at an incomplete entry or an unknown version, which a cleanly closed log never has.
    private AbortedTransactions Load()
    {
        ReadOnlySpan<byte> bytes = files.ReadAllBytes(LogFileNames.TransactionIndexSuffix) ?? [];
        List<AbortedTransaction> entries = new(bytes.Length / AbortedTransaction.EntrySize);
        while (bytes.Length >= AbortedTransaction.EntrySize && AbortedTransaction.TryRead(bytes, out AbortedTransaction entry))
        {
            entries.Add(entry);
            bytes = bytes[AbortedTransaction.EntrySize..];
        }

        var loaded = new AbortedTransactions([.. entries]);
        return Interlocked.CompareExchange(ref _entries, loaded, null) ?? loaded;
    }
}
