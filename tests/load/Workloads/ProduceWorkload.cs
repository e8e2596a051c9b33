using Confluent.Kafka;

namespace Compat.Load.Workloads;

/// <summary>A step sends one record and waits for its acknowledgement.</summary>
public class ProduceWorkload(LoadTarget target, LoadOptions options) : Workload(target, options)
{
    private IProducer<Null, byte[]>? _producer;

    protected override Task ConnectAsync()
    {
        _producer = Own(Target.CreateProducer());
        return Task.CompletedTask;
    }

    protected override Task<StepResult> ExecuteAsync() => ProduceAsync(Ledger.Add());

    protected async Task<StepResult> ProduceAsync(int id)
    {
        await SendAsync(_producer!, id);
        Ledger.Acknowledge(id);
        return new StepResult(true, "acknowledged", Options.RecordSize);
    }
}
