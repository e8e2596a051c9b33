namespace Compat.Log.Tests.Model;

/// <summary>Seeds of <see cref="CrashRun"/>.</summary>
public class CrashModelTests
{
    private const int SeedsUntilMutantIsFound = 2000;

    [Theory]
    [InlineData(Ending.Kill, false)]
    [InlineData(Ending.PowerLoss, false)]
    [InlineData(Ending.Kill, true)]
    [InlineData(Ending.PowerLoss, true)]
    [InlineData(Ending.FailedFlush, false)]
    internal void Whatever_is_left_after_an_end_at_any_change_is_what_the_model_allows(Ending ending, bool isOnWindows)
    {
        if (isOnWindows)
        {
            TestPlatform.Windows();
        }

        TestSeeds.Run(quick: 40, all: 1000, seed =>
        {
            if (Failure(seed, ending, LogMutant.None) is { } failure)
            {
                Assert.Fail(failure);
            }
        });
    }

    [Theory]
    [InlineData(Ending.Kill)]
    [InlineData(Ending.PowerLoss)]
    [InlineData(Ending.FailedFlush)]
    internal void A_compacted_replica_keeps_a_prefix_without_holes(Ending ending) => TestSeeds.Run(quick: 40, all: 500, seed =>
    {
        if (Failure(seed, ending, LogMutant.None, isCompactedReplica: true) is { } failure)
        {
            Assert.Fail(failure);
        }
    });

    [Theory]
    [InlineData(13)] // A lost segment was taken for a gap of compaction.
    [InlineData(319)] // The cleaner read a torn segment below the log start offset.
    [InlineData(815)] // An interrupted truncation left a gap.
    [InlineData(1133)] // A gap began among deleted records and ended above the cleaning limit.
    public void A_compacted_replica_survives_the_power_failures_of_a_seed(int seed) =>
        Assert.Null(Failure(seed, Ending.PowerLoss, LogMutant.None, isCompactedReplica: true));

    // These seeds kill the process after the first of several segments that retention deletes.
    [Theory]
    [InlineData(709237780, false)]
    [InlineData(96743313, true)]
    public void An_interrupted_retention_keeps_the_producers_of_the_deleted_records(int seed, bool isCompactedReplica) =>
        Assert.Null(Failure(seed, Ending.Kill, LogMutant.None, isCompactedReplica));

    // This seed kills the process while it writes its first epoch file, which then has "1 1" instead of "1 10".
    [Fact]
    public void A_torn_epoch_file_costs_no_epoch() => Assert.Null(Failure(246207222, Ending.Kill, LogMutant.None, isCompactedReplica: true));

    // This seed deletes the records of an unflushed segment, flushes the next segment and loses power.
    [Fact]
    public void A_flush_after_a_deletion_keeps_the_producers_of_the_deleted_records() => Assert.Null(Failure(518, Ending.PowerLoss, LogMutant.None));

    // In these seeds, a deleted batch survives that might have been lost, and so an older one leaves the producer's state.
    [Theory]
    [InlineData(631011184, false)]
    [InlineData(205021658, true)]
    public void A_deleted_batch_still_counts_among_the_last_batches(int seed, bool isOnWindows)
    {
        if (isOnWindows)
        {
            TestPlatform.Windows();
        }

        Assert.Null(Failure(seed, Ending.PowerLoss, LogMutant.None));
    }

    [Theory]
    [InlineData(Ending.PowerLoss, LogMutant.LyingFlush)]
    [InlineData(Ending.Kill, LogMutant.RecoveryKeepsTooMuch)]
    [InlineData(Ending.Kill, LogMutant.AnswerBeforeWrite)]
    internal void The_model_finds_a_mutant(Ending ending, LogMutant mutant) =>
        Assert.Contains(Enumerable.Range(1, SeedsUntilMutantIsFound), seed => Failure(seed, ending, mutant) is not null);

    private static string? Failure(int seed, Ending ending, LogMutant mutant, bool isCompactedReplica = false)
    {
        CrashRun run = new(seed, ending, mutant, isCompactedReplica);
        try
        {
            run.Run();
            return null;
        }
        catch (Exception failure)
        {
            return $"{run.Trace}\n{failure}";
        }
    }
}
