using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Reading;
using Compat.Wire;

namespace Compat.Client.Consuming;

/// <summary>Reads the partitions that a <see cref="Member"/> owns. It commits only the offsets that its caller has passed to <see cref="Advance"/>.</summary>
public sealed class Consumer(KafkaClient client, ConsumerOptions options, Member member)
{
    private readonly PartitionReader _reader = new(client, options.Reader);
    private readonly Dictionary<TopicPartition, long> _uncommitted = [];
    private HashSet<TopicPartition> _owned = [];
    private long _committedAt = client.Time.GetTimestamp();

    /// <summary>Replaces the committed offsets and <c>auto.offset.reset</c> as the start of each partition.</summary>
    public Func<TopicPartition, long>? StartOf { get; init; }

    /// <summary>Receives the partitions that each rebalance has added.</summary>
    public Action<List<TopicPartition>>? OnAssigned { get; set; }

    /// <summary>Receives the partitions that each rebalance has removed.</summary>
    public Action<List<TopicPartition>>? OnRevoked { get; set; }

    /// <summary>The member for the group protocol that the options select.</summary>
    public static Member MemberFor(KafkaClient client, ConsumerOptions options, Subscription subscription, Random random)
    {
        if (options.GroupId is null)
        {
            return new SoleMember(client, options, subscription);
        }

        return options.UsesConsumerProtocol
            ? new HeartbeatMember(client, options, subscription, Uuid.Create(random), HeartbeatProtocol.Consumer)
            : new ClassicMember(client, options, subscription);
    }

    /// <summary>Waits for the next records, which are valid until the next call.</summary>
    /// <exception cref="KafkaException">A fatal error. Temporary errors are retried without a limit.</exception>
    public async Task<FetchedRecords> ReadAsync(CancellationToken cancellation)
    {
        while (true)
        {
            cancellation.ThrowIfCancellationRequested();
            try
            {
                await member.ApplyChangeAsync(assignment => ApplyAsync(assignment, cancellation));
                if (client.Time.GetElapsedTime(_committedAt) >= options.AutoCommitInterval)
                {
                    await AutoCommitAsync(cancellation);
                }

                using var wake = CancellationTokenSource.CreateLinkedTokenSource(cancellation, member.Changed);
                if (_owned.Count == 0)
                {
                    await Task.Delay(Timeout.InfiniteTimeSpan, client.Time, wake.Token);
                }

                FetchedRecords records = await _reader.ReadAsync(wake.Token);
                if (records.Batches.Count > 0)
                {
                    return records;
                }

                Advance(records.Partition, records.NextOffset);
            }
            catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
            {
                // The assignment has changed.
            }
            catch (KafkaException e) when (e.Error.IsRetriable())
            {
                await Task.Delay(client.Options.Backoff.First, client.Time, cancellation);
            }
        }
    }

    /// <summary>Notes that everything before an offset has been processed.</summary>
    public void Advance(TopicPartition partition, long nextOffset) => _uncommitted[partition] = nextOffset;

    /// <summary>Commits offsets as this member.</summary>
    public async Task CommitAsync(IReadOnlyDictionary<TopicPartition, long> offsets, CancellationToken cancellation)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                await client.CommitOffsetsAsync(options.GroupId!, offsets, member.Id, member.Epoch, cancellation);
                return;
            }
            catch (KafkaException e) when (e.Error == ErrorCode.StaleMemberEpoch && attempt < 5)
            {
                // A heartbeat that raises the epoch is under way.
                await Task.Delay(client.Options.Backoff.After(attempt), client.Time, cancellation);
            }
        }
    }

    /// <summary>Commits and leaves the group, or gives up after a time.</summary>
    public async Task CloseAsync(TimeSpan limit)
    {
        using var deadline = new CancellationTokenSource(limit, client.Time);
        try
        {
            try
            {
                await ApplyAsync(new Assignment([], IsInterim: true), deadline.Token);
            }
            finally
            {
                await member.CloseAsync(deadline.Token);
            }
        }
        catch (Exception e) when (e is KafkaException or OperationCanceledException)
        {
            string cause = e is KafkaException ? e.Message : "timed out";
            options.Warn($"Leaving group {options.GroupId} failed, so the last offsets may not be committed: {cause}");
        }

        await _reader.DisposeAsync();
    }

    private async Task AutoCommitAsync(CancellationToken cancellation)
    {
        try
        {
            if (options is { GroupId: not null, AutoCommit: true } && _uncommitted.Count > 0)
            {
                await CommitAsync(_uncommitted, cancellation);
                _uncommitted.Clear();
            }
        }
        catch (KafkaException e)
        {
            options.Warn($"The offsets were not committed: {e.Message}");
        }

        _committedAt = client.Time.GetTimestamp();
    }

    /// <summary>Can be repeated after a failure.</summary>
    private async Task ApplyAsync(Assignment assignment, CancellationToken cancellation)
    {
        if (_owned.Where(partition => !assignment.Partitions.Contains(partition)).Sorted() is { Count: > 0 } revoked)
        {
            if (!assignment.IsLost)
            {
                await AutoCommitAsync(cancellation);
            }

            foreach (TopicPartition partition in revoked)
            {
                _owned.Remove(partition);
                _uncommitted.Remove(partition);
                _reader.Unassign(partition);
            }

            OnRevoked?.Invoke(revoked);
        }

        if (assignment.IsInterim)
        {
            return;
        }

        List<TopicPartition> added = assignment.Partitions.Where(partition => !_owned.Contains(partition)).Sorted();
        Dictionary<TopicPartition, long> starts = await StartsAsync(added, cancellation);
        _owned = [.. assignment.Partitions];
        OnAssigned?.Invoke(added);
        if (added.FindAll(partition => !starts.ContainsKey(partition)) is { Count: > 0 } undefined)
        {
            throw new NoOffsetException(undefined);
        }

        added.ForEach(partition => _reader.Assign(partition, starts[partition]));
    }

    private async Task<Dictionary<TopicPartition, long>> StartsAsync(List<TopicPartition> partitions, CancellationToken cancellation)
    {
        if (StartOf is not null)
        {
            return partitions.ToDictionary(partition => partition, StartOf);
        }

        Dictionary<TopicPartition, long> starts = [];
        if (options.GroupId is not null && partitions.Count > 0)
        {
            starts = await client.CommittedOffsetsAsync(options.GroupId, cancellation);
        }

        List<TopicPartition> open = partitions.FindAll(partition => !starts.ContainsKey(partition));
        if (open.Count == 0 || options.Reader.ResetTo is not { } start)
        {
            return starts;
        }

        open.ForEach(partition => starts[partition] = start);
        if (options.GroupId is not null)
        {
            // The start is committed even if no record follows. Otherwise the group's next member would skip what arrives in between.
            var results = await client.ListOffsetsAsync(open, start, options.Reader.ReadCommitted, cancellation);
            foreach (var result in results.Values.Where(result => result.Error == ErrorCode.None))
            {
                starts[result.Partition] = result.Value!.Offset;
                Advance(result.Partition, result.Value.Offset);
            }
        }

        return starts;
    }
}
