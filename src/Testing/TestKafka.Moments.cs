using Compat.Platform.Files;
using Compat.Seeding.Saving;

namespace Compat.Testing;

/// <summary>Snapshots in memory.</summary>
public sealed partial class TestKafka
{
    /// <summary>Takes a consistent snapshot of all brokers' data. It has every record that was acknowledged before the call.</summary>
    /// <exception cref="InvalidOperationException">The data is in a directory instead of in memory.</exception>
    public Task<KafkaMoment> SnapshotAsync()
    {
        ThrowIfNotInMemory();

        // All disks are frozen during the copy, as if all brokers were killed at once.
        var held = new List<IDisposable>();
        try
        {
            held.AddRange(Brokers.Select(broker => broker.HoldDisk()));
            return Task.FromResult(new KafkaMoment(this, [.. Brokers.Select(broker => ((MemoryStorage)broker.Machine.Device).Copy())]));
        }
        finally
        {
            held.ForEach(disk => disk.Dispose());
        }
    }

    /// <summary>
    /// Kills all brokers and restarts them from a snapshot. Full or broken disks are repaired, and isolation ends. Addresses, the
    /// clock and faults are unchanged. Clients lose their connections. Recreate those that have read or written since the
    /// snapshot, because their state is ahead of the brokers'. Their producer ids and schema ids are not given out again.
    /// After an error or a cancellation, the brokers run with their former data.
    /// </summary>
    /// <exception cref="ArgumentException">The snapshot belongs to another <see cref="TestKafka"/>.</exception>
    public async Task RestoreAsync(KafkaMoment moment, CancellationToken cancellationToken = default)
    {
        if (moment.Kafka != this)
        {
            throw new ArgumentException("The snapshot belongs to another TestKafka.", nameof(moment));
        }

        cancellationToken.ThrowIfCancellationRequested();
        await KillForRestoreAsync();
        IStorage[] former = [.. Brokers.Select(broker => broker.Machine.Device)];
        await RestoreOrRollBackAsync(() => StartFromAsync(moment, cancellationToken), () => StartOnAsync(former));
    }

    private async Task StartFromAsync(KafkaMoment moment, CancellationToken cancellationToken)
    {
        var issued = new IssuedIds();
        for (int index = 0; index < Brokers.Count; index++)
        {
            issued.Note(Brokers[index].Machine.Device, _configs[index]);
        }

        foreach ((KafkaBroker broker, MemoryStorage disk) in Brokers.Zip(moment.Disks))
        {
            // The disk is copied, so that the snapshot can be restored again.
            broker.Machine.Device = disk.Copy();
        }

        if (issued.IsEmpty)
        {
            await StartBrokersAsync(cancellationToken);
            return;
        }

        await StartHiddenAsync(issued.ReserveAsync, cancellationToken);
    }

    private void ThrowIfNotInMemory()
    {
        if (_options.DataDirectory is not null)
        {
            throw new InvalidOperationException($"Snapshots need data in memory, but {nameof(TestKafkaOptions.DataDirectory)} is set.");
        }
    }
}
