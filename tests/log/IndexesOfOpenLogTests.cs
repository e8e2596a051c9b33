using Compat.Log.Configuration;
using Compat.Log.Segments;
using Compat.Platform.Files;

namespace Compat.Log.Tests;

/// <summary>Index files that are removed, cut or zeroed while their log is open.</summary>
public sealed class IndexesOfOpenLogTests
{
    private readonly LogFixture _fixture = new(config: LogConfig.Default with { IndexIntervalBytes = 1 });
    private int _aborts;

    public static MatrixTheoryData<string, string> Damages => new(
        [LogFileNames.TransactionIndexSuffix, LogFileNames.OffsetIndexSuffix, LogFileNames.TimeIndexSuffix], ["removed", "cut", "zeroed"]);

    private PartitionLog Log => _fixture.Log;

    [Theory]
    [MemberData(nameof(Damages))]
    public void The_log_goes_on_and_aborted_records_stay_hidden(string suffix, string damage)
    {
        Abort(3);
        Log.Roll();
        Abort(3);
        Log.Flush();

        _fixture.FileNames().FindAll(name => name.EndsWith(suffix, StringComparison.Ordinal)).ForEach(name => Damage(name, damage));

        AssertAllAreAborted();
        _fixture.AppendValues("later");
        Log.Flush();
        Assert.False(Log.IsFailed);
        AssertAllAreAborted();
        _fixture.Restart();
        AssertAllAreAborted();
    }

    [Theory]
    [InlineData("removed")]
    [InlineData("cut")]
    [InlineData("zeroed")]
    public void The_transaction_index_of_the_active_segment_is_whole_after_a_stop(string damage)
    {
        string name = LogFileNames.Name(0, LogFileNames.TransactionIndexSuffix);
        Abort(3);
        Damage(name, damage);
        Abort(1);

        Log.Close();

        Assert.Single(_fixture.Logger.Lines, line => line.Contains("Rebuilt the index of aborted transactions", StringComparison.Ordinal));
        _fixture.Restart();
        Assert.Empty(_fixture.Logger.Lines);
        AssertAllAreAborted();
    }

    private void Abort(int count)
    {
        for (int end = _aborts + count; _aborts < end; _aborts++)
        {
            long timestamp = _fixture.NowMs + _aborts;
            _fixture.Append(Batches.FromProducer(_aborts, 0, 0, transactional: true, timestamp: timestamp));
            _fixture.Append(Batches.Marker(commit: false, _aborts, 0, timestamp: timestamp), origin: AppendOrigin.Coordinator);
        }
    }

    private void AssertAllAreAborted()
    {
        Log.AdvanceHighWatermark(Log.LogEndOffset);
        for (int producer = 0; producer < _aborts; producer++)
        {
            long offset = 2L * producer;
            using LogReadResult read = Log.Read(offset, maxBytes: 1, FetchIsolation.TransactionCommitted, minOneBatch: true);
            Assert.Equal(offset, Assert.Single(Batches.Values(read.Records)).Offset);
            Assert.Contains(read.AbortedTransactions!, aborted => aborted.FirstOffset == offset);
            Assert.Equal(offset, Log.OffsetForTimestamp(_fixture.NowMs + producer)?.Offset);
        }
    }

    private void Damage(string name, string damage)
    {
        string path = Path.Combine(_fixture.Directory, name);
        if (damage == "removed")
        {
            _fixture.Storage.DeleteFile(path);
            return;
        }

        using IStorageFile file = _fixture.Storage.Open(path, StorageOpenMode.Existing);
        if (damage == "cut")
        {
            file.Truncate(file.Length / 2);
            return;
        }

        file.Write(new byte[file.Length], 0);
    }
}
