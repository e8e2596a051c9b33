using Compat.Client.Cluster;
using Compat.Operations.Maintenance;
using Compat.Seeding.Declarations;
using Compat.Wire;

namespace Compat.Seeding.Applying;

/// <summary>The changes to a running cluster, in the order of their requests. Each follows from the cluster's state, so a second run continues the first.</summary>
internal sealed class ChangeList(MaintenanceContext context)
{
    private readonly List<Step> _steps = [];

    public int Count => _steps.Sum(step => step.Lines.Count);

    /// <summary>Adds changes that the cluster can check in advance.</summary>
    /// <param name="entries">The changes.</param>
    /// <param name="describe">A line for the user; null for a request that is no known change.</param>
    /// <param name="weigh">About how many metadata records an entry becomes.</param>
    /// <param name="send">Sends some entries. With true, the cluster only validates them.</param>
    public void AddValidated<T>(IEnumerable<T> entries, Func<T, string?> describe, Func<T, int> weigh, Func<List<T>, bool, Task> send) =>
        _steps.AddRange(Batches.Split(entries, weigh).Select(batch => new Step([.. batch.Select(describe).OfType<string>()], onlyValidates => send(batch, onlyValidates))));

    /// <summary>Adds changes whose request cannot be validated.</summary>
    public void Add<T>(IEnumerable<T> entries, Func<T, string?> describe, Func<T, int> weigh, Func<List<T>, Task> send) =>
        AddValidated(entries, describe, weigh, (batch, onlyValidates) => onlyValidates ? Task.CompletedTask : send(batch));

    public Task<TResponse> AskControllerAsync<TResponse>(IRequest<TResponse> request)
        where TResponse : class, IWireMessage<TResponse>, IResponse => context.Client.SendAsync(Destination.Controller, request, context.Cancellation);

    /// <summary>Has the cluster validate all changes. Then it sends them, and prints each that is made. A dry run only prints them.</summary>
    public async Task RunAsync()
    {
        foreach (Step step in _steps)
        {
            await step.SendAsync(true);
        }

        foreach (Step step in _steps)
        {
            if (!context.IsDryRun)
            {
                await step.SendAsync(false);
            }

            step.Lines.ForEach(context.Print);
        }
    }

    private sealed record Step(List<string> Lines, Func<bool, Task> SendAsync);
}
