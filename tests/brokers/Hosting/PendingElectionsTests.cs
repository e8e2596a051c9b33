using Compat.Brokers.Hosting;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Brokers.Tests.Hosting;

/// <summary>The wait of a starting broker for a partition whose two replicas have crashed.</summary>
public class PendingElectionsTests
{
    private const short PartitionVersion = 2;

    private static readonly Uuid TopicId = new(1, 2);

    private readonly FakeTimeProvider _time = new();
    private readonly MetadataLoader _loader = new(_ => { }, cause => Assert.Fail(cause.Message));
    private long _end;

    public PendingElectionsTests()
    {
        Commit(new RegisterBrokerRecord { BrokerId = 1, Fenced = false });
        Commit(new RegisterBrokerRecord { BrokerId = 2, Fenced = false });
        Commit(new TopicRecord { Name = "orders", TopicId = TopicId });
        SetLeader(PartitionRegistration.NoLeader, isr: []);
    }

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_election_ends_the_wait()
    {
        Task wait = PendingElections.WaitAsync(_loader, _time, Cancellation);
        Assert.False(wait.IsCompleted);

        SetLeader(1, isr: [1]);

        await Eventually.True(() => wait.IsCompletedSuccessfully);
    }

    [Fact]
    public async Task Without_an_election_the_wait_ends_after_five_seconds()
    {
        Task wait = PendingElections.WaitAsync(_loader, _time, Cancellation);
        _time.Advance(TimeSpan.FromMilliseconds(4999));
        Assert.False(wait.IsCompleted);

        _time.Advance(TimeSpan.FromMilliseconds(1));

        await Eventually.True(() => wait.IsCompletedSuccessfully);
    }

    [Fact]
    public async Task A_cancellation_ends_the_wait_without_an_error()
    {
        using CancellationTokenSource stop = new();
        Task wait = PendingElections.WaitAsync(_loader, _time, stop.Token);
        Assert.False(wait.IsCompleted);

        await stop.CancelAsync();

        await Eventually.True(() => wait.IsCompletedSuccessfully);
    }

    [Fact]
    public void A_partition_with_an_absent_replica_delays_no_start()
    {
        Commit(new RegisterBrokerRecord { BrokerId = 2, Fenced = true });

        Assert.True(PendingElections.WaitAsync(_loader, _time, Cancellation).IsCompletedSuccessfully);
    }

    private void SetLeader(int leader, int[] isr)
    {
        PartitionRecord partition = new()
        {
            TopicId = TopicId,
            PartitionId = 0,
            Replicas = [1, 2],
            Isr = [.. isr],
            Leader = leader,
            Directories = [DirectoryIds.Unassigned, DirectoryIds.Unassigned],
        };
        Commit(partition, PartitionVersion);
    }

    private void Commit(IMetadataRecord record, short version = 0)
    {
        _loader.OnCommitted([new CommittedBatch(_end, _end, 1, 0, 100, [new MetadataRecord(record, version)])]);
        _end++;
    }
}
