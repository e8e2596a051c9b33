using System.Collections.Concurrent;

namespace Compat.Coordination.Groups.Offsets;

/// <summary>
/// Keeps a group's commits in the order of their arrival while some wait for <see cref="CommitEvidence"/>. A client that reconnects meanwhile
/// sends a later offset, which the waiting commit would replace. It is thread-safe.
/// </summary>
internal sealed class CommitOrder
{
    // The latest waiting commit of each group. Its task completes when the commit has been passed on.
    private readonly ConcurrentDictionary<string, Task> _latest = new();
    private readonly Lock _lock = new();

    /// <summary>Passes a commit on as soon as it is prepared, and the group's earlier ones have been passed on.</summary>
    public ValueTask<TResponse> RunAsync<TCall, TResponse>(string groupId, ValueTask<TCall> preparing, Func<TCall, ValueTask<TResponse>> submit) =>
        preparing.IsCompletedSuccessfully && !_latest.ContainsKey(groupId) ? submit(preparing.Result) : WaitAndRunAsync(groupId, preparing, submit);

    private async ValueTask<TResponse> WaitAndRunAsync<TCall, TResponse>(string groupId, ValueTask<TCall> preparing, Func<TCall, ValueTask<TResponse>> submit)
    {
        var submitted = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Task earlier;
        lock (_lock)
        {
            earlier = _latest.GetValueOrDefault(groupId, Task.CompletedTask);
            _latest[groupId] = submitted.Task;
        }

        ValueTask<TResponse> response;
        try
        {
            await earlier.ConfigureAwait(false);
            response = submit(await preparing.ConfigureAwait(false));
        }
        finally
        {
            submitted.SetResult();
            _latest.TryRemove(KeyValuePair.Create(groupId, submitted.Task));
        }

        return await response.ConfigureAwait(false);
    }
}
