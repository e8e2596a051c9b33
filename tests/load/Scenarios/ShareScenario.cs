using Compat.Load.Librdkafka;
using Compat.Load.Model;

namespace Compat.Load.Scenarios;

/// <summary>Workers of a share group on one partition that a producer wrote before. Each fetch acknowledges what the one before gave.</summary>
internal sealed class ShareScenario : Scenario
{
    private const int PollMs = 100;
    private readonly Step _done;
    private string _topic = "";
    private long _records;
    private long _left;
    private long _repeated;

    public ShareScenario() => _done = AddStep("done");

    public override string Name => "share";

    public override string Summary =>
        "share --copies 10 --size 100 --records 10000000 [--batch 500] [--group-setting N=V]: workers of a share group on one partition";

    public override async Task PrepareAsync(LoadContext context)
    {
        _topic = await Topics.CreateAsync(context, 1);
        _records = _left = context.Options.Number("records", 10_000_000);
        Topics.Write(context, _topic, 1, _records, Topics.Payload(context.Options.Number("size", 100)), ("batch.num.messages", context.Options.Text("batch", "500")));
        await ShareGroups.ReadFromBeginningAsync(context, context.RunName);
    }

    public override Task RunAsync(LoadContext context, int copy)
    {
        using var worker = new NativeShareConsumer(Topics.ClientSettings(context, ("group.id", context.RunName)), _topic);
        while (!context.Stop.IsCancellationRequested)
        {
            long records = 0;
            long bytes = 0;
            long repeated = 0;
            var error = worker.Poll(PollMs, (in NativeSharedRecord record) =>
            {
                records++;
                bytes += record.Value.Length;
                repeated += record.Delivery > 1 ? 1 : 0;
            });
            _done.Add(records, bytes);

            // Workers that end give back what they have.
            Interlocked.Add(ref _repeated, context.Stop.IsCancellationRequested ? 0 : repeated);
            if (error is not null)
            {
                _done.Fail(error);
            }

            if (Interlocked.Add(ref _left, -records) <= 0 && records > 0 && !context.Stop.IsCancellationRequested)
            {
                _done.Fail($"all {_records} records were done before the time was over: ask for more with --records");
            }
        }

        // All workers end at the same moment.
        lock (Figures)
        {
            Figures["records delivered again"] = Interlocked.Read(ref _repeated);
        }

        return Task.CompletedTask;
    }

    public override Task CleanAsync(LoadContext context) => Topics.DeleteAsync(context, _topic);
}
