using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Peers;
using Compat.Operations.Maintenance;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Operations.Backup;

/// <summary>A backup's hold on the commits and the compaction of all running brokers. Each step proves that the one before was still active.</summary>
internal sealed class ClusterHold(MaintenanceContext context)
{
    private const int CommitsMs = 5_000;
    private const int CompactionMs = 30_000;

    private readonly Uuid _id = NewId(context.Client);
    private readonly List<int> _brokers = [];
    private long _renewedAt;

    private KafkaClient Client => context.Client;

    /// <summary>Returns when no broker commits a transaction, and every committed one has all its markers.</summary>
    public async Task BeginAsync(ClusterLayout layout)
    {
        // The fixed order keeps two backups from each holding a part of the brokers.
        foreach (int broker in layout.Running.Select(each => each.Id).Order())
        {
            HoldForBackupResponse response = await Client.RetryAsync(() => TakeAsync(broker), context.Cancellation);
            KafkaException.ThrowIfError(response.ErrorCode, $"broker {broker} does not hold its transactions for the backup");
            _brokers.Add(broker);
        }

        // The wait for another backup, or for markers, has used up time.
        await Task.WhenAll(_brokers.Select(broker => RenewAsync(broker, CommitsMs, CompactionMs, response => response.ErrorCode == ErrorCode.None)));
    }

    /// <summary>Lets the commits go on. The layout must be from the end of the hold.</summary>
    public async Task ReleaseCommitsAsync(ClusterLayout layout)
    {
        if (layout.Running.Select(each => each.Id).Except(_brokers).ToList() is [var started, ..])
        {
            throw Broken(started);
        }

        await Task.WhenAll(_brokers.Select(broker => RenewAsync(broker, commitsMs: 0, CompactionMs, response => response.HeldCommits)));
        _renewedAt = Client.Time.GetTimestamp();
    }

    /// <summary>Extends the hold on compaction if that is due.</summary>
    public async Task KeepCompactionAsync()
    {
        if (Client.Time.GetElapsedTime(_renewedAt).TotalMilliseconds > CompactionMs / 10)
        {
            _renewedAt = Client.Time.GetTimestamp();
            await Task.WhenAll(_brokers.Select(broker => RenewAsync(broker, commitsMs: 0, CompactionMs, response => response.HeldCompaction)));
        }
    }

    /// <summary>Lets compaction go on.</summary>
    public async Task EndAsync()
    {
        await Task.WhenAll(_brokers.Select(broker => RenewAsync(broker, commitsMs: 0, compactionMs: 0, response => response.HeldCompaction)));
        _brokers.Clear();
    }

    /// <summary>Releases what is still held after a failure. A broker that does not answer lets its hold expire.</summary>
    public Task AbandonAsync() => Task.WhenAll(_brokers.Select(async broker =>
    {
        PeerRequest<HoldForBackupResponse> request = PeerRequest.Of(new HoldForBackupRequest { BackupId = _id }, TimeSpan.FromSeconds(1));
        using PeerResult<HoldForBackupResponse> answer = await Client.TrySendAsync(broker, request, CancellationToken.None);
    }));

    private static Uuid NewId(KafkaClient client)
    {
        lock (client.Random)
        {
            return Uuid.Create(client.Random);
        }
    }

    private static MaintenanceException Broken(int broker) =>
        new($"broker {broker} has started during the backup, or was held for too long. No file was written. Run the command again.");

    private async Task<HoldForBackupResponse> TakeAsync(int broker)
    {
        try
        {
            HoldForBackupResponse response = await SendAsync(broker, CommitsMs, CompactionMs);
            return response.ErrorCode == ErrorCode.ConcurrentTransactions
                ? throw new KafkaException(ErrorCode.RequestTimedOut, $"another backup holds broker {broker}")
                : response;
        }
        catch (KafkaException e) when (e.Error == ErrorCode.UnsupportedVersion)
        {
            throw new MaintenanceException($"broker {broker} is Apache Kafka or an earlier release, and cannot take part in a backup. compat pull copies topics from any cluster.");
        }
    }

    private async Task RenewAsync(int broker, int commitsMs, int compactionMs, Func<HoldForBackupResponse, bool> isUnbroken)
    {
        if (!isUnbroken(await SendAsync(broker, commitsMs, compactionMs)))
        {
            throw Broken(broker);
        }
    }

    private Task<HoldForBackupResponse> SendAsync(int broker, int commitsMs, int compactionMs)
    {
        var request = new HoldForBackupRequest { BackupId = _id, CommitsMs = commitsMs, CompactionMs = compactionMs };
        return Client.SendOnceAsync(new Destination.Broker(broker), Client.Request(request), _ => ErrorCode.None, context.Cancellation);
    }
}
