using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Reading;
using Compat.Operations.Repeating;
using Compat.Schemas.Remote;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Tools.Producing;

/// <summary>Reads the topics of <c>--wait-for-output</c> into a ledger, without a group. Its failure stops the load.</summary>
internal sealed class OutputWatch(
    KafkaClient client, LoadPlan plan, SampleCycle samples, OutputText text, Func<double> clock, CancellationTokenSource stop)
    : IAsyncDisposable
{
    private const int PollMs = 100;

    // A reset would skip outputs. The wait ends with the first record, so it adds no latency.
    private readonly PartitionReader _reader = new(client, new ReaderOptions { ReadCommitted = true, ResetTo = null, MaxWaitMs = PollMs });
    private readonly Dictionary<TopicPartition, Position> _positions = [];
    private readonly CancellationToken _stopped = stop.Token;
    private volatile Dictionary<TopicPartition, long>? _ends;
    private Task _reading = Task.CompletedTask;

    public OutputLedger Ledger { get; } = new((int)Math.Min(plan.PlannedRecords ?? long.MaxValue, OutputLedger.MaxWindow));

    public LoadFailure? Failure { get; private set; }

    /// <exception cref="ToolException">A topic does not exist.</exception>
    public async Task RequireTopicsAsync(string input)
    {
        foreach (string topic in plan.Outputs.Append(input))
        {
            if (await client.FindTopicAsync(topic, _stopped) is null)
            {
                throw new ToolException($"Topic {topic} does not exist. Create it, or correct its name. Nothing was sent.");
            }
        }
    }

    /// <summary>Starts at the topics' ends. It awaits one fetch, so that the connection is open before the first input.</summary>
    public async Task StartAsync()
    {
        foreach ((TopicPartition partition, long end) in await FindEndsAsync(readCommitted: false))
        {
            Follow(partition, end);
        }

        Search(await _reader.ReadAsync(_stopped));
        _reading = Task.Run(() => GuardAsync(ReadAsync()), CancellationToken.None);
    }

    /// <summary>
    /// Waits until every input has an output, or until the deadline. It then reads all that was committed by that time, so that a slow
    /// reader makes no output look missing.
    /// </summary>
    public async Task FinishAsync(double deadline)
    {
        await GuardAsync(SetEndsAsync(deadline));
        await _reading;
    }

    /// <summary>Says where the inputs without an output went. Call it after <see cref="FinishAsync"/>.</summary>
    public Task<List<string>> TraceMissingAsync(Dictionary<TopicPartition, long> inputEnds, CancellationToken interrupted) =>
        new MissingInputs(client, Ledger, samples, text).FindAsync(inputEnds, plan.Outputs, interrupted);

    public async ValueTask DisposeAsync()
    {
        await _reading;
        await _reader.DisposeAsync();
    }

    private async Task GuardAsync(Task work)
    {
        try
        {
            await work;
        }
        catch (OperationCanceledException) when (_stopped.IsCancellationRequested)
        {
            // The load reports why it was stopped.
        }
        catch (Exception e) when (e is KafkaException or RegistryClientException or WireFormatException or InvalidDataException)
        {
            Failure ??= new("outputs-unreadable", $"The outputs cannot be read, so the result is incomplete: {e.Message}");
            await stop.CancelAsync();
        }
    }

    private async Task SetEndsAsync(double deadline)
    {
        while (Ledger.Missing > 0 && (deadline - clock()) * 1000 is >= 1 and var leftMs)
        {
            TimeSpan pause = TimeSpan.FromMilliseconds(Math.Min(leftMs, PollMs));
            await Task.Delay(pause, client.Time, _stopped);
        }

        _ends = await FindEndsAsync(readCommitted: true);
    }

    private async Task<Dictionary<TopicPartition, long>> FindEndsAsync(bool readCommitted) =>
        await client.RequireOffsetsAsync(await FindPartitionsAsync(TimeSpan.Zero), OffsetRequests.Latest, readCommitted, _stopped);

    private async Task<List<TopicPartition>> FindPartitionsAsync(TimeSpan delay)
    {
        await Task.Delay(delay, client.Time, _stopped);
        await client.DescribeTopicsAsync(plan.Outputs, _stopped);
        List<TopicPartition> partitions = [];
        foreach (string topic in plan.Outputs)
        {
            partitions.AddRange((await client.WaitForTopicAsync(topic, create: false, _stopped)).TopicPartitions());
        }

        return partitions;
    }

    private async Task ReadAsync()
    {
        // The lookup of new partitions runs beside the reads, because waiting for it would add latency.
        Task<List<TopicPartition>> lookup = FindPartitionsAsync(GroupWatch.PollInterval);
        while (_ends is null)
        {
            Search(await _reader.ReadAsync(_stopped));
            if (lookup.IsCompleted)
            {
                (await lookup).ForEach(partition => Follow(partition, offset: 0));
                lookup = FindPartitionsAsync(GroupWatch.PollInterval);
            }
        }

        foreach ((TopicPartition partition, long end) in _ends)
        {
            Follow(partition, offset: 0);
            while (_positions[partition].Next < end)
            {
                Search(await _reader.ReadAsync(_stopped));
            }
        }

        Ledger.BlockedPartition = _positions.Values.FirstOrDefault(position => position.HasOpenTransaction)?.Partition.ToString();
    }

    private void Follow(TopicPartition partition, long offset)
    {
        if (_positions.TryAdd(partition, new Position(partition) { Next = offset }))
        {
            _reader.Assign(partition, offset);
        }
    }

    private void Search(FetchedRecords fetched)
    {
        double now = clock();
        string topic = fetched.Partition.Topic;
        long end = _ends?.GetValueOrDefault(fetched.Partition) ?? long.MaxValue;
        foreach (Record record in fetched)
        {
            _stopped.ThrowIfCancellationRequested();
            if (record.Offset < end)
            {
                Ledger.AddOutput(topic, samples.FindSent(text.Of(record, topic), Ledger.Inputs), now);
            }
        }

        Position position = _positions[fetched.Partition];
        position.Advance(fetched, now);
        Ledger.ReaderDelaySeconds = Math.Max(Ledger.ReaderDelaySeconds, clock() - position.TargetSeenAt);
    }

    private sealed class Position(TopicPartition partition)
    {
        private long _target;

        public TopicPartition Partition => partition;

        public long Next { get; set; }

        /// <summary>When the reader learned of the end offset that it is working towards.</summary>
        public double TargetSeenAt { get; private set; }

        public bool HasOpenTransaction { get; private set; }

        public void Advance(FetchedRecords fetched, double now)
        {
            if (Next >= _target)
            {
                _target = fetched.LastStableOffset;
                TargetSeenAt = now;
            }

            Next = fetched.NextOffset;
            HasOpenTransaction = fetched.LastStableOffset < fetched.HighWatermark;
        }
    }
}
