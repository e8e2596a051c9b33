using System.Buffers.Binary;
using Compat.Load.Librdkafka;
using Compat.Load.Model;

namespace Compat.Load.Scenarios;

/// <summary>
/// Records sent at a rate, in turn to a topic that a consumer waits for and to one that a worker of a share group waits for. Each carries its intended
/// send time, so that both are timed in the same run and neither waits for the other.
/// </summary>
internal sealed class ShareEndToEndScenario : Scenario
{
    private const int PollMs = 100;
    private readonly Step _consumed;
    private readonly Step _worked;
    private readonly Step _acknowledged;
    private readonly TaskCompletionSource _consuming = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _working = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private string _topic = "";
    private string _queue = "";

    public ShareEndToEndScenario()
    {
        _consumed = AddStep("consumer");
        _worked = AddStep("worker");
        _acknowledged = AddStep("acknowledged");
    }

    public override string Name => "share-endtoend";

    public override string Summary =>
        "share-endtoend --size 100 --acks 1 --rate 1000 [--workers 1]: from the send to a waiting consumer and to one of the waiting workers of a share group, in turn; each copy is a producer";

    public override async Task PrepareAsync(LoadContext context)
    {
        _topic = await Topics.CreateAsync(context, 1, "-topic");
        _queue = await Topics.CreateAsync(context, 1, "-queue");
        await ShareGroups.ReadFromBeginningAsync(context, context.RunName);
        foreach (var topic in (string[])[_topic, _queue])
        {
            using var first = new NativeProducer(Topics.ClientSettings(context), topic, new Step("first"));
            first.Produce(0, new byte[sizeof(long)], 0);
        }
    }

    public override async Task RunAsync(LoadContext context, int copy)
    {
        // Readers for each copy would count every record of the topic several times.
        if (copy > 0)
        {
            await ProduceWhenReadyAsync(context);
            return;
        }

        var consuming = Task.Factory.StartNew(() => Consume(context), TaskCreationOptions.LongRunning);
        var working = Enumerable.Range(0, context.Options.Number("workers", 1)).Select(_ => Task.Factory.StartNew(() => Work(context), TaskCreationOptions.LongRunning)).ToArray();
        await ProduceWhenReadyAsync(context);
        await consuming;
        await Task.WhenAll(working);
        Figures["p50 of the worker above the consumer's, ms"] = _worked.Milliseconds(50) - _consumed.Milliseconds(50);
    }

    public override async Task CleanAsync(LoadContext context)
    {
        await Topics.DeleteAsync(context, _topic);
        await Topics.DeleteAsync(context, _queue);
    }

    private async Task ProduceWhenReadyAsync(LoadContext context)
    {
        await Task.WhenAll(_consuming.Task, _working.Task);
        await Task.Factory.StartNew(() => Produce(context), TaskCreationOptions.LongRunning);
    }

    private void Produce(LoadContext context)
    {
        var payload = Topics.Payload(Math.Max(sizeof(long), context.Options.Number("size", 100)));
        var settings = Topics.ClientSettings(
            context, ("acks", context.Options.Text("acks", "1")), ("linger.ms", context.Options.Text("linger", "0")), ("enable.idempotence", "false"));
        using var toConsumer = new NativeProducer(settings, _topic, _acknowledged);
        using var toWorker = new NativeProducer(settings, _queue, _acknowledged);
        var pacer = context.NewPacer();
        for (var isForWorker = false; !context.Stop.IsCancellationRequested; isForWorker = !isForWorker)
        {
            var intended = pacer.WaitForNext();
            BinaryPrimitives.WriteInt64LittleEndian(payload, intended);
            (isForWorker ? toWorker : toConsumer).Produce(0, payload, intended);
        }
    }

    private void Consume(LoadContext context)
    {
        var settings = Topics.ClientSettings(context, ("group.id", $"{context.RunName}-consumer"), ("enable.auto.commit", "false"));
        using var consumer = new NativeConsumer(settings);
        consumer.Assign(_topic, [0], NativeConsumer.FromBeginning);
        while (!context.Stop.IsCancellationRequested)
        {
            var (_, _, error) = consumer.Poll(PollMs, value => OnRecord(value, _consumed, _consuming), capacity: 1);
            if (error is not null)
            {
                _consumed.Fail(error);
            }
        }
    }

    private void Work(LoadContext context)
    {
        using var worker = new NativeShareConsumer(Topics.ClientSettings(context, ("group.id", context.RunName)), _queue);
        while (!context.Stop.IsCancellationRequested)
        {
            if (worker.Poll(PollMs, (in NativeSharedRecord record) => OnRecord(record.Value, _worked, _working)) is { } error)
            {
                _worked.Fail(error);
            }
        }
    }

    private static void OnRecord(ReadOnlySpan<byte> value, Step step, TaskCompletionSource ready)
    {
        var intended = BinaryPrimitives.ReadInt64LittleEndian(value);
        if (intended == 0)
        {
            // The record of the preparation: whoever has it waits for the next.
            ready.TrySetResult();
            return;
        }

        step.Record(intended, value.Length);
    }
}
