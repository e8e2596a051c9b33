using System.Buffers.Binary;
using Compat.Platform.Files;
using Compat.Wire.Records;

namespace Compat.Log.Segments;

/// <summary>
/// The transactions that a segment's markers aborted, in marker order. The file exists only if there are any. Entries are written
/// immediately. On a full disk the write is deferred, because the marker is already in the log and cannot be undone. The segment is not
/// durable until the write succeeds.
/// </summary>
/// <remarks>
/// A lost file looks like a segment without aborts, and the format has no checksum. A second file therefore stores one. While the log is
/// open, readers use the entries in memory, and a file that has lost some is written again from them.
/// </remarks>
internal sealed class TransactionIndex(SegmentFiles files, bool mayExist, Action onRebuilt)
{
    // The number of trailing entries that a full disk rejected. Appends, flushes and truncations lock the files to access it.
    private int _unwritten;
    private bool _isChecksumStale = mayExist;
    private bool _isClosed;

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
            _isChecksumStale = true;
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

    /// <summary>Writes the entries that are not in the file yet, and the checksum.</summary>
    /// <exception cref="StorageFullException">The disk is full.</exception>
    public void Persist()
    {
        lock (files)
        {
            // The caller writes the offset index next. If both were deleted, the next start would no longer notice that.
            if (!_isChecksumStale && !_isClosed && !IsEmpty)
            {
                _isChecksumStale = !files.Exists(LogFileNames.TransactionIndexSuffix);
            }

            if (_isChecksumStale && !IsEmpty && files.ReadAllBytes(LogFileNames.TransactionIndexSuffix) is var stored
                && !stored.AsSpan().StartsWith(Serialize(Entries.Span[..^_unwritten])))
            {
                ForgetFile();
            }

            Write();
            if (!_isChecksumStale)
            {
                return;
            }

            if (IsEmpty)
            {
                files.Delete(LogFileNames.TransactionIndexSuffix);
                files.Delete(LogFileNames.TransactionChecksumSuffix);
            }
            else
            {
                files.WriteAllBytes(LogFileNames.TransactionChecksumSuffix, Checksum(), flush: false);
            }

            _isChecksumStale = false;
        }
    }

    /// <summary>Checks the file when the log is opened. Without a checksum, as from Kafka or version 0.5.0, it checks only the structure.</summary>
    public bool Verify()
    {
        if (!_isChecksumStale)
        {
            return true;
        }

        if (files.ReadAllBytes(LogFileNames.TransactionChecksumSuffix) is not { } stored)
        {
            return IsWellFormed();
        }

        _isChecksumStale = IsEmpty || !stored.AsSpan().SequenceEqual(Checksum());
        return !_isChecksumStale;
    }

    /// <summary>Replaces all entries when the log is opened. Returns whether they were different.</summary>
    public bool Replace(ReadOnlySpan<AbortedTransaction> transactions)
    {
        if (Serialize(transactions).AsSpan().SequenceEqual(files.ReadAllBytes(LogFileNames.TransactionIndexSuffix)))
        {
            return false;
        }

        // An empty file fails the next verification if the process ends here. A deleted one might pass.
        using (IStorageFile? file = files.OpenIfExists(LogFileNames.TransactionIndexSuffix))
        {
            file?.Truncate(0);
        }

        Volatile.Write(ref _entries, AbortedTransactions.None);
        Append(transactions);
        return true;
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
                file.Truncate(Math.Min(file.Length, (long)keep * AbortedTransaction.EntrySize));
            }

            _unwritten = Math.Max(0, keep - written);
            _isChecksumStale = true;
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
            _isChecksumStale |= _entries != AbortedTransactions.None;
            Volatile.Write(ref _entries, AbortedTransactions.None);
        }
    }

    /// <summary>Makes the file durable, if there is one.</summary>
    public void Flush()
    {
        if (!IsEmpty)
        {
            using IStorageFile file = OpenWritten();
            file.Flush();
        }
    }

    /// <summary>Keeps a flush that is under way from creating the file again, because the segment is being deleted.</summary>
    public void Close()
    {
        lock (files)
        {
            _isClosed = true;
        }
    }

    private static byte[] Serialize(ReadOnlySpan<AbortedTransaction> entries)
    {
        byte[] bytes = new byte[entries.Length * AbortedTransaction.EntrySize];
        for (int index = 0; index < entries.Length; index++)
        {
            entries[index].Write(bytes.AsSpan(index * AbortedTransaction.EntrySize));
        }

        return bytes;
    }

    private byte[] Checksum()
    {
        byte[] bytes = new byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(bytes, Crc32C.Compute(Serialize(Entries.Span)));
        return bytes;
    }

    private bool IsWellFormed()
    {
        long previousMarker = files.BaseOffset - 1;
        foreach (AbortedTransaction entry in Entries.Span)
        {
            if (entry.LastOffset <= Math.Max(previousMarker, entry.FirstOffset))
            {
                return false;
            }

            previousMarker = entry.LastOffset;
        }

        using IStorageFile? file = files.OpenIfExists(LogFileNames.TransactionIndexSuffix);
        return !IsEmpty && file?.Length == (long)Entries.Count * AbortedTransaction.EntrySize;
    }

    private void Write()
    {
        if (_unwritten > 0)
        {
            OpenWritten().Dispose();
        }
    }

    // Opens the file, and writes the entries that it lacks.
    private IStorageFile OpenWritten()
    {
        lock (files)
        {
            IStorageFile file = _isClosed ? files.Open(LogFileNames.TransactionIndexSuffix) : files.OpenOrCreate(LogFileNames.TransactionIndexSuffix);
            try
            {
                WriteMissing(file);
                return file;
            }
            catch
            {
                file.Dispose();
                throw;
            }
        }
    }

    private void WriteMissing(IStorageFile file)
    {
        ReadOnlySpan<AbortedTransaction> entries = Entries.Span;
        if (!_isClosed && file.Length < (long)(entries.Length - _unwritten) * AbortedTransaction.EntrySize)
        {
            ForgetFile();
        }

        if (_unwritten > 0)
        {
            int written = entries.Length - _unwritten;
            file.Write(Serialize(entries[written..]), (long)written * AbortedTransaction.EntrySize);
            _unwritten = 0;
        }
    }

    private void ForgetFile()
    {
        _unwritten = Entries.Count;
        _isChecksumStale = true;
        onRebuilt();
    }

    // Reading stops at an incomplete entry or an unknown version. Verify detects both.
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
