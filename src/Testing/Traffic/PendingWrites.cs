using Compat.Brokers.Faults;
using Compat.Brokers.Requests;
using Compat.Platform.Processes;

namespace Compat.Testing.Traffic;

/// <summary>A Produce or AddPartitionsToTxn request that a fault has hit and that is not complete.</summary>
internal sealed record HeldWrite(IReadOnlyList<string> Topics, string Client, Fault Fault);

/// <summary>Records that their client will probably send again.</summary>
/// <param name="Topic">Their topic.</param>
/// <param name="Client">The client id.</param>
/// <param name="Fingerprint">Identifies the last record; null if the client has not sent it yet.</param>
/// <param name="MayBeStored">Whether the broker has processed the request, so that a retry may be a duplicate.</param>
/// <param name="Fault">The fault that hit the request, if any.</param>
internal sealed record OwedRetry(string Topic, string Client, ulong? Fingerprint, bool MayBeStored, Fault? Fault)
{
    /// <summary>When the request failed, in running time.</summary>
    public long FailedAt { get; } = HostMachine.RunningTime.GetTimestamp();

    /// <summary>The warning for its arrival, if a count or an absence has passed without it.</summary>
    public string? Warning { get; init; }

    /// <summary>Whether the fault will refuse every retry, so that a wait would change nothing.</summary>
    public bool IsBlocked => !MayBeStored && Fault is { Times: null, Probability: 1, Released.IsCompleted: false };
}

/// <summary>The writes of clients that may still change a topic. It has one entry for each held request, and the newest 1,000 retries.</summary>
internal sealed class PendingWrites(Action<string> warn)
{
    private const int MaxRetries = 1000;

    private readonly Lock _lock = new();
    private readonly Dictionary<ObservedRequest, HeldWrite> _held = [];
    private readonly List<OwedRetry> _retries = [];

    /// <summary>Applies the faults to a request. A test that has seen the hit also sees the entry, because the lock covers both.</summary>
    public InterceptedRequest? Begin(ObservedRequest request, Func<InterceptedRequest?> applyFaults)
    {
        lock (_lock)
        {
            InterceptedRequest? taken = applyFaults();
            if (taken is FaultyRequest faulty)
            {
                _held[request] = new HeldWrite(request.Names.Topics, request.Client, faulty.Fault);
            }

            return taken;
        }
    }

    /// <summary>Ends a request. Call it after <see cref="Fail"/>, so that the write never looks finished in between.</summary>
    public void End(ObservedRequest request)
    {
        lock (_lock)
        {
            _held.Remove(request);
        }
    }

    /// <summary>Notes a batch whose client has a reason to retry.</summary>
    public void Fail(ProducedBatch batch, string client, bool mayBeStored, Fault? fault)
    {
        if (batch.Fingerprints() is [.., var last])
        {
            Expect(new OwedRetry(batch.Partition.Topic, client, last, mayBeStored, fault));
        }
    }

    /// <summary>Notes records that a client will probably send.</summary>
    public void Expect(OwedRetry owed)
    {
        lock (_lock)
        {
            string? warning = _retries.Find(IsSame)?.Warning;
            _retries.RemoveAll(IsSame);
            if (_retries.Count == MaxRetries)
            {
                _retries.RemoveAt(0);
            }

            _retries.Add(owed with { Warning = warning });
        }

        bool IsSame(OwedRetry retry) => retry.Topic == owed.Topic && retry.Fingerprint == owed.Fingerprint && retry.MayBeStored == owed.MayBeStored;
    }

    /// <summary>Notes that an assertion has stopped waiting for a retry. Its client may have given up, so only its arrival causes a warning.</summary>
    public void NoteMissed(OwedRetry retry, string warning)
    {
        lock (_lock)
        {
            int index = _retries.IndexOf(retry);
            if (index >= 0)
            {
                _retries[index] = retry with { Warning = warning };
            }
        }
    }

    /// <summary>Notes a batch that got a final answer. Content identifies a retry, because many clients have the same id.</summary>
    public void Finish(ProducedBatch batch)
    {
        string topic = batch.Partition.Topic;
        lock (_lock)
        {
            if (!_retries.Exists(retry => retry.Topic == topic))
            {
                return;
            }

            HashSet<ulong> sent = [.. batch.Fingerprints()];
            if (_retries.Find(retry => retry.Warning is not null && IsSent(retry)) is { Warning: { } warning })
            {
                warn(warning);
            }

            _retries.RemoveAll(IsSent);

            bool IsSent(OwedRetry retry) => retry.Topic == topic && (retry.Fingerprint is not { } last || sent.Contains(last));
        }
    }

    public (HeldWrite[] Held, OwedRetry[] Retries) Of(string topic)
    {
        lock (_lock)
        {
            return ([.. _held.Values.Where(held => held.Topics.Contains(topic))], [.. _retries.Where(retry => retry.Topic == topic)]);
        }
    }

    public void ForgetRetries()
    {
        lock (_lock)
        {
            _retries.Clear();
        }
    }
}
