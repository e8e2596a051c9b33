using Compat.Checking.Histories;
using Compat.Checking.Inputs;
using Compat.Checking.Traffic;
using Compat.Client.Cluster;
using Compat.Client.Producing;
using Compat.Operations.Records;
using Compat.Operations.Repeating;
using Compat.Platform.Processes;
using Compat.Testing;
using Compat.Wire;

namespace Compat.Checking.Sending;

/// <summary>Sends the inputs of one run to a topic. An input counts only after its acknowledgement.</summary>
internal sealed class TopicInputs(
    TestKafka kafka, Samples samples, RecordCodec codec, ClientTraffic traffic, Timeline timeline, CancellationToken cancellation) : IInputs
{
    private static readonly PoisonKind[] PoisonKinds =
    [
        new("a cut-off value", record => record with { Value = record.Value?[..(record.Value.Value.Length / 2)] }),
        new("an empty value", record => record with { Value = ReadOnlyMemory<byte>.Empty }),
        new("the value {}", record => record with { Value = "{}"u8.ToArray() }),
        new("invalid UTF-8 without a key", record => record with { Key = null, Value = new byte[] { 0xFF, 0xFE, 0xC3, 0x28 } }),
        new("a null value", record => record with { Value = null }),
    ];

    private readonly Producer _producer = new(kafka.Client.Requests, new ProducerOptions());
    private volatile Input[] _sent = [];
    private List<PlannedInput>? _plan;
    private int _planned;

    /// <summary>Whether a key must stay in its own partition, even if other partitions then get no inputs.</summary>
    public required bool KeepsKeysTogether { get; init; }

    public IReadOnlyList<Input> Sent => Array.ConvertAll(_sent, input => input with
    {
        State = traffic.Commits.StateOf(new TopicPartition(samples.Topic, input.Partition), input.Offset),
        HasArrived = traffic.Fetches.HasFetched(input),
        IsSkipped = traffic.Fetches.HasSkipped(input),
    });

    /// <summary>It needs a position in every partition, because many consumers start at the end.</summary>
    public bool IsReady => traffic.Fetches.Partitions >= kafka.PartitionsOf(samples.Topic);

    // Keys may need a schema that the application registers at its start.
    private List<PlannedInput> Plan => _plan ??= CreatePlan();

    public Task ExpectInstanceAsync()
    {
        traffic.Fetches.ForgetInstance();
        return Task.CompletedTask;
    }

    public Task FinishAsync() => Task.CompletedTask;

    public async Task SendAsync(int count) => Add(await DeliverAsync(_producer, Prepare(count)));

    /// <summary>Sends inputs as a transactional producer does that fails once: aborted first, and then committed.</summary>
    public async Task<List<Input>> SendAfterAbortAsync(int count)
    {
        await using var producer = new Producer(kafka.Client.Requests, new ProducerOptions { TransactionalId = "compat-check" });
        await producer.InitializeAsync(cancellation);
        List<Prepared> records = Prepare(count);
        await DeliverAsync(producer, records);
        await producer.AbortAsync(cancellation);
        List<Input> committed = await DeliverAsync(producer, records);
        await producer.CommitAsync(cancellation);
        Add(committed);
        return committed;
    }

    /// <summary>Sends the poison records among valid ones, so that a consumer gets both in one batch.</summary>
    public async Task<List<Input>> SendWithPoisonAsync(int count)
    {
        List<Prepared> records = Prepare(count);
        List<Prepared> poison = [];
        foreach (PoisonKind kind in PoisonKinds)
        {
            PlannedInput planned = Plan[poison.Count];
            ProducerRecord spoiled = kind.Spoil(UntrackedCopy(planned.Sample).ToRecord(samples.Topic));
            ProducerRecord record = spoiled with { Partition = planned.Partition };
            var input = new Input(InputPlan.Total + poison.Count, planned.Sample, planned.Partition, Offset: -1) { Poison = kind.Name };
            poison.Add(new Prepared(input, IsCompacted() ? record with { Key = record.Key ?? record.Value } : record));
        }

        records.InsertRange(count / 2, poison);
        Add(await DeliverAsync(_producer, records));
        return [.. _sent.Where(input => input.Poison is not null)];
    }

    public ValueTask DisposeAsync() => _producer.DisposeAsync();

    private void Add(List<Input> inputs) => _sent = [.. _sent, .. inputs];

    // Such a topic refuses records without a key.
    private bool IsCompacted() => kafka.LogsOf(samples.Topic) is [{ Config.CleanupCompact: true }, ..];

    private RecordLine UntrackedCopy(int sample) => codec.Encode(samples.Copy(sample, Placeholders.Create(HostMachine.CreateRandom())));

    private List<PlannedInput> CreatePlan()
    {
        int partitions = kafka.PartitionsOf(samples.Topic);
        List<RecordLine> copies = [.. Enumerable.Range(0, samples.Count).Select(UntrackedCopy)];
        IEnumerable<int?> homes = copies.Select((copy, sample) => InputPlan.HomeOf(copy, samples.HasFixedKey(sample), partitions));
        return InputPlan.Create([.. homes], partitions, spreads: !KeepsKeysTogether && copies.TrueForAll(copy => copy.Partition is null));
    }

    private List<Prepared> Prepare(int count)
    {
        List<Prepared> records = [];
        foreach (PlannedInput planned in Plan.GetRange(_planned, count))
        {
            RecordLine line = samples.Copy(planned.Sample, codec.Ids.Add(_planned));
            var input = new Input(_planned, planned.Sample, planned.Partition, Offset: -1)
            {
                Key = Samples.TextOf(line.Key.Bytes),
                Value = Samples.TextOf(line.Value.Bytes),
            };

            // Retention could delete a record with an exported timestamp, which would look like a loss.
            ProducerRecord record = codec.Encode(line).ToRecord(samples.Topic) with { Partition = planned.Partition, Timestamp = null };
            records.Add(new Prepared(input, record));
            _planned++;
        }

        return records;
    }

    private async Task<List<Input>> DeliverAsync(Producer producer, List<Prepared> records)
    {
        TimeSpan sentAt = timeline.Now;
        List<Task<Delivery>> deliveries = [];
        foreach (Prepared prepared in records)
        {
            var delivered = new TaskCompletionSource<Delivery>(TaskCreationOptions.RunContinuationsAsynchronously);
            await producer.SendAsync(prepared.Record, delivered.SetResult, cancellation);
            deliveries.Add(delivered.Task);
        }

        List<Input> inputs = [];
        foreach (Delivery delivery in await Task.WhenAll(deliveries).WaitAsync(cancellation))
        {
            KafkaException.ThrowIfError(delivery.Error?.Error ?? ErrorCode.None, "An input was not sent", delivery.Error?.Message);
            inputs.Add(records[inputs.Count].Input with { Offset = delivery.Offset, SentAt = sentAt });
        }

        return inputs;
    }

    private sealed record Prepared(Input Input, ProducerRecord Record);

    private sealed record PoisonKind(string Name, Func<ProducerRecord, ProducerRecord> Spoil);
}
