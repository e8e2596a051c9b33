using System.Buffers.Binary;
using System.Diagnostics;
using Confluent.Kafka;

namespace Compat.Load.Workloads;

/// <summary>
/// The Kafka side of a scenario: its clients, the step that NBomber repeats, and the checks after the run. Each record begins with its id in the
/// <see cref="Ledger"/>, so every workload with a topic of its own ends with the exactly-once check.
/// </summary>
public abstract class Workload(LoadTarget target, LoadOptions options) : IAsyncDisposable
{
    private const int EndMarker = -1;
    private const int NoId = -2;

    private readonly Stack<IDisposable> _clients = [];
    private int _runningSteps;

    public Ledger Ledger { get; } = new();

    public LoadTarget Target { get; } = target;

    /// <summary>Receives doubts that fail nothing.</summary>
    public Action<string>? Warn { get; set; }

    /// <summary>Whether the steps so far already fail the scenario, whatever the further ones do.</summary>
    public virtual bool HasFailed => false;

    protected LoadOptions Options { get; } = options;

    protected virtual int WarmUpSteps => LoadTarget.Partitions;

    /// <summary>Creates the clients and runs a few steps, so that the measurement includes no connection setup.</summary>
    public async Task StartAsync()
    {
        await ConnectAsync();
        await Task.WhenAll(Enumerable.Range(0, WarmUpSteps).Select(_ => ExecuteAsync()));
    }

    /// <summary>Runs one step. Steps run concurrently.</summary>
    public async Task<StepResult> StepAsync()
    {
        Interlocked.Increment(ref _runningSteps);
        try
        {
            return await ExecuteAsync();
        }
        catch (KafkaException exception)
        {
            return new StepResult(false, exception.Error.Code.ToString(), Message: exception.Error.Reason);
        }
        catch (TimeoutException exception)
        {
            return new StepResult(false, "timeout", Message: exception.Message);
        }
        finally
        {
            Interlocked.Decrement(ref _runningSteps);
        }
    }

    /// <summary>Runs the checks after the last step and returns the violations.</summary>
    public async Task<IReadOnlyList<string>> CheckAsync()
    {
        await WaitForStepsAsync();
        List<string> violations = [];
        try
        {
            violations.AddRange(await CheckScenarioAsync());
            violations.AddRange(await CheckRecordsAsync());
        }
        catch (Exception exception) when (exception is KafkaException or TimeoutException)
        {
            violations.Add($"the checks did not finish: {exception.Message}");
        }

        return violations;
    }

    /// <summary>What became of the records, after the checks; null if the violations say it all.</summary>
    public virtual string? Describe(bool hasPassed) =>
        hasPassed ? $"{Ledger.Acknowledged} acknowledged records, warm-up included, arrived exactly once" : null;

    public async ValueTask DisposeAsync()
    {
        await WaitForStepsAsync();
        while (_clients.TryPop(out IDisposable? client))
        {
            client.Dispose();
        }

        GC.SuppressFinalize(this);
    }

    protected static int IdOf(byte[]? value) => value is { Length: >= sizeof(int) } ? BinaryPrimitives.ReadInt32BigEndian(value) : NoId;

    /// <summary>Creates the clients, and passes each to <see cref="Own"/>.</summary>
    protected abstract Task ConnectAsync();

    /// <summary>The step. A <see cref="KafkaException"/> or a <see cref="TimeoutException"/> makes it a failed step.</summary>
    protected abstract Task<StepResult> ExecuteAsync();

    /// <summary>The violations of the checks that this workload has in addition to the exactly-once check.</summary>
    protected virtual Task<IReadOnlyList<string>> CheckScenarioAsync() => Task.FromResult<IReadOnlyList<string>>([]);

    /// <summary>The exactly-once check. It writes end markers, so a workload on the user's topics replaces it.</summary>
    protected virtual async Task<IReadOnlyList<string>> CheckRecordsAsync()
    {
        await WriteEndMarkersAsync();
        return [.. Ledger.Check(ReadIds())];
    }

    /// <summary>Disposes of a client together with the workload.</summary>
    protected T Own<T>(T client)
        where T : IDisposable
    {
        _clients.Push(client);
        return client;
    }

    /// <summary>Sends a record. Consecutive ids go to the partitions in turn.</summary>
    protected Task SendAsync(IProducer<Null, byte[]> producer, int id) => SendAsync(producer, id, id % LoadTarget.Partitions);

    /// <summary>Whether the condition became true within the limit.</summary>
    protected static async Task<bool> WaitUntilAsync(Func<bool> condition, TimeSpan limit)
    {
        long start = Stopwatch.GetTimestamp();
        while (!condition())
        {
            if (Stopwatch.GetElapsedTime(start) > limit)
            {
                return false;
            }

            await Task.Delay(10);
        }

        return true;
    }

    private Task<DeliveryResult<Null, byte[]>> SendAsync(IProducer<Null, byte[]> producer, int id, int partition)
    {
        // Random content keeps compression from shrinking the load.
        byte[] value = new byte[Options.RecordSize];
        Random.Shared.NextBytes(value);
        BinaryPrimitives.WriteInt32BigEndian(value, id);
        return producer.ProduceAsync(new TopicPartition(Target.Topic, partition), new Message<Null, byte[]> { Value = value });
    }

    /// <summary>Every step has its own timeouts, so this wait ends.</summary>
    private async Task WaitForStepsAsync()
    {
        while (Volatile.Read(ref _runningSteps) > 0)
        {
            await Task.Delay(10);
        }
    }

    /// <summary>
    /// The end offset of a partition can trail its acknowledged records after an election or a commit. A reader that has reached a later record
    /// has seen them all.
    /// </summary>
    private async Task WriteEndMarkersAsync()
    {
        using IProducer<Null, byte[]> producer = Target.CreateProducer(config => config.Acks = Acks.All);
        await Task.WhenAll(Enumerable.Range(0, LoadTarget.Partitions).Select(partition => SendAsync(producer, EndMarker, partition)));
    }

    private IEnumerable<int> ReadIds()
    {
        using IConsumer<Ignore, byte[]> reader = Target.CreateReader();
        HashSet<int> unfinished = [.. Enumerable.Range(0, LoadTarget.Partitions)];
        while (unfinished.Count > 0)
        {
            ConsumeResult<Ignore, byte[]> record = reader.Consume(Options.Timeout)
                ?? throw new TimeoutException($"The reader did not reach the end of partitions {string.Join(", ", unfinished)}.");
            if (record.IsPartitionEOF)
            {
                continue;
            }

            int id = IdOf(record.Message.Value);
            if (id == EndMarker)
            {
                unfinished.Remove(record.Partition);
            }
            else
            {
                yield return id;
            }
        }
    }
}
