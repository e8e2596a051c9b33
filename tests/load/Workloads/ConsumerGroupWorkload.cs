using Confluent.Kafka;

namespace Compat.Load.Workloads;

/// <summary>
/// A step sends one record, while a group consumes the topic. The group's lag must stay within the threshold, and at the end the group must have
/// committed every record.
/// </summary>
public sealed class ConsumerGroupWorkload(LoadTarget target, LoadOptions options) : ProduceWorkload(target, options)
{
    private const int Members = 3;

    private readonly List<ConsumerThread> _members = [];
    private readonly Lock _lock = new();

    /// <summary>The next offset of each partition. A record that is delivered again after a rebalance does not count as progress.</summary>
    private readonly long[] _positions = new long[LoadTarget.Partitions];
    private long _highestLag;

    private string? LastError => _members.Select(member => member.LastError).FirstOrDefault(error => error is not null);

    protected override async Task ConnectAsync()
    {
        await base.ConnectAsync();
        for (int i = 0; i < Members; i++)
        {
            IConsumer<Ignore, byte[]> consumer = Target.CreateConsumer(config =>
            {
                if (config.Get("auto.commit.interval.ms") is null)
                {
                    config.AutoCommitIntervalMs = 250;
                }

                // A classic member learns of the next one by its heartbeat. In the consumer protocol, the broker sets the interval.
                if (config.Get("group.protocol") != "consumer" && config.Get("heartbeat.interval.ms") is null)
                {
                    config.HeartbeatIntervalMs = 250;
                }
            });
            consumer.Subscribe(Target.Topic);
            _members.Add(Own(new ConsumerThread(consumer, Advance)));
        }

        if (!await WaitUntilAsync(() => _members.All(member => member.Partitions == LoadTarget.Partitions / Members), Options.Timeout))
        {
            throw new TimeoutException($"The group did not divide the partitions among its {Members} members. {LastError}".TrimEnd());
        }
    }

    protected override async Task<StepResult> ExecuteAsync()
    {
        StepResult result = await base.ExecuteAsync();
        lock (_lock)
        {
            // The topic is new, so its offsets count its records.
            _highestLag = Math.Max(_highestLag, Ledger.Acknowledged - _positions.Sum());
        }

        return result;
    }

    protected override async Task<IReadOnlyList<string>> CheckScenarioAsync()
    {
        List<string> violations = [];
        int maxLag = Options.MaxLag ?? 3 * Options.Rate;
        if (_highestLag > maxLag)
        {
            violations.Add($"the group's lag reached {_highestLag} records, above --max-lag {maxLag}");
        }

        // The members stay open, because the last commit of a consumer that closes during a rebalance can fail.
        using IConsumer<Ignore, byte[]> reader = Target.CreateConsumer(config => config.EnableAutoCommit = false);
        if (!await WaitUntilAsync(() => Committed() >= Ledger.Acknowledged, Options.MaxCatchUp))
        {
            violations.Add($"the group committed {Committed()} of {Ledger.Acknowledged} records within --max-catch-up {Options.MaxCatchUp.TotalSeconds} s{(LastError is { } error ? $": {error}" : "")}");
        }

        return violations;

        long Committed() => reader.Committed(Target.TopicPartitions, Options.Timeout).Sum(partition => Math.Max(0, partition.Offset.Value));
    }

    private void Advance(ConsumeResult<Ignore, byte[]> record)
    {
        lock (_lock)
        {
            _positions[record.Partition] = Math.Max(_positions[record.Partition], record.Offset.Value + 1);
        }
    }
}
