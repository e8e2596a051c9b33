namespace Compat.Log.Tests.Cleaning;

/// <summary>A copy of a compacted log must tell a follower where each leader epoch has ended.</summary>
public sealed class EpochStartTests
{
    [Fact]
    public void The_batches_of_a_compacted_log_show_where_its_epochs_begin()
    {
        var original = new CleaningFixture();
        original.Log.HasOtherReplicas = true;
        int[] epochs = [0, 0, 1, 1, 1, 2, 2, 3, 3];
        foreach (int epoch in epochs)
        {
            original.Log.AppendAsLeader(Keyed.Batch(original.NowMs, ("key", "value")), epoch);
        }

        original.Log.AdvanceHighWatermark(original.Log.LogEndOffset);
        Assert.True(original.RollAndClean());

        var starts = original.Log.ReadBatches(0).GroupBy(batch => batch.PartitionLeaderEpoch).Select(group => (group.Key, group.First().BaseOffset));
        Assert.Equal([(1, 2), (2, 5), (3, 7)], starts);
        Assert.Equal([8], original.Records().Select(record => record.Offset));
    }
}
