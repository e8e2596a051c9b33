using Compat.Log.Configuration;
using Compat.Log.Segments;
using Compat.Platform.Files;
using Compat.Wire;

namespace Compat.Log.Tests;

/// <summary>Aborted transactions after index files were deleted or damaged.</summary>
public class LostIndexTests
{
    private static readonly AbortedTransaction[] Aborted = [new(2, 1, 2, 0), new(1, 0, 5, 6), new(1, 6, 7, 8), new(2, 8, 9, 10)];

    private readonly LogFixture _fixture = new(config: LogConfig.Default with { IndexIntervalBytes = 1 });

    public LostIndexTests()
    {
        Data(1, 0);
        Data(2, 0);
        Marker(2, commit: false);
        Log.Roll();
        Data(2, 1);
        Marker(2, commit: true);
        Log.Roll();
        Marker(1, commit: false);
        Data(1, 1);
        Marker(1, commit: false);
        Data(2, 2);
        Log.Roll();
        Marker(2, commit: false);
        Log.Close();
    }

    private PartitionLog Log => _fixture.Log;

    [Theory]
    [InlineData("index")]
    [InlineData(".txnindex")]
    [InlineData("5.txnindex", ".snapshot")]
    [InlineData("index", ".txncrc", ".snapshot")]
    public void Deleted_files_are_rebuilt_once_after_a_stop_or_a_crash(params string[] endings)
    {
        Delete(endings);
        _fixture.Restart();
        Assert.Equal(Aborted, Log.AbortedTransactions(0, 10));

        Delete(endings);
        _fixture.Crash(recoveryPoint: 10);
        Assert.Equal(Aborted, Log.AbortedTransactions(0, 10));

        _fixture.Restart();
        Assert.Equal(Aborted, Log.AbortedTransactions(0, 10));
        Assert.Empty(_fixture.Logger.Lines);
    }

    [Fact]
    public void Every_truncation_and_changed_byte_of_a_transaction_index_is_repaired()
    {
        for (int position = 0; position < 2 * AbortedTransaction.EntrySize; position++)
        {
            RestartWith("5.txnindex", file => file.Truncate(position));
            Assert.Equal(Aborted, Log.AbortedTransactions(0, 10));
            RestartWith("5.txnindex", file => file.Write([0x55], position));
            Assert.Equal(Aborted, Log.AbortedTransactions(0, 10));
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(AbortedTransaction.EntrySize + 1)]
    [InlineData(AbortedTransaction.EntrySize * 3)]
    public void Indexes_without_checksums_are_checked_and_get_one(int length)
    {
        Delete(".txncrc");
        RestartWith("5.txnindex", file => file.Truncate(length));
        Assert.Equal(Aborted, Log.AbortedTransactions(0, 10));

        Delete(".txnindex");
        _fixture.Restart();
        Assert.Equal(Aborted, Log.AbortedTransactions(0, 10));
    }

    [Fact]
    public void A_rebuild_keeps_the_records_after_a_damaged_batch()
    {
        Delete("index", ".txncrc");

        RestartWith("3.log", file => file.Write(new byte[20], 0));

        Assert.Equal(10, Log.LogEndOffset);
        Assert.Equal(Aborted, Log.AbortedTransactions(0, 10));
    }

    [Fact]
    public void A_wrong_offset_index_entry_removes_no_aborted_transaction_from_a_read()
    {
        // The entry claims that offset 1 begins beyond the end of the file.
        RestartWith("0.index", file => file.Write([0, 0, 0, 1, 0, 1, 0, 0], 8));
        Log.AdvanceHighWatermark(10);

        using LogReadResult read = Log.Read(0, 10_000, FetchIsolation.TransactionCommitted, minOneBatch: true);

        Assert.Equal(Aborted[..2], read.AbortedTransactions!);
    }

    private List<string> PathsOf(string ending) =>
        [.. _fixture.FileNames().Where(name => name.EndsWith(ending, StringComparison.Ordinal)).Select(name => Path.Combine(_fixture.Directory, name))];

    private void Delete(params string[] endings) => Assert.All(endings.SelectMany(PathsOf), path => Assert.True(_fixture.Storage.DeleteFile(path)));

    private void RestartWith(string ending, Action<IStorageFile> damage)
    {
        Log.Close();
        using (IStorageFile file = _fixture.Storage.Open(Assert.Single(PathsOf(ending)), StorageOpenMode.Existing))
        {
            damage(file);
        }

        _fixture.Restart();
    }

    private void Data(long producer, int sequence) =>
        Assert.Equal(ErrorCode.None, _fixture.Append(Batches.FromProducer(producer, 0, sequence, transactional: true)).ErrorCode);

    private void Marker(long producer, bool commit) =>
        Assert.Equal(ErrorCode.None, _fixture.Append(Batches.Marker(commit, producer, 0), origin: AppendOrigin.Coordinator).ErrorCode);
}
