using Compat.Platform;
using Compat.Platform.Background;

namespace Compat.Coordination.Shares.Delivery;

/// <summary>Dead letters.</summary>
public sealed partial class SharePartition
{
    private static Backoff DeadLetterRetries => Backoff.FromMilliseconds(20, 30_000);

    /// <summary>Writes dead letters. Their records stay in flight until that has succeeded.</summary>
    /// <param name="batches">The records whose state has changed.</param>
    /// <param name="acknowledgements">The acknowledgements that caused the change, if any.</param>
    private void WriteDeadLetters(IReadOnlyList<DeliveredBatch> batches, IReadOnlyList<Acknowledgement>? acknowledgements = null)
    {
        DeliveredBatch[] deadLetters = [.. batches.Where(batch => batch.State == DeliveryState.Archiving)];
        if (deadLetters.Length > 0)
        {
            StartDeadLetters(deadLetters, acknowledgements ?? []);
        }
    }

    // A separate method, because its closure would cost every acknowledgement an allocation.
    private void StartDeadLetters(DeliveredBatch[] deadLetters, IReadOnlyList<Acknowledgement> acknowledgements) =>
        _environment.Time.StartWork("dead letters", OnFailure.Continue, () => WriteDeadLettersAsync(deadLetters, acknowledgements));

    private async Task WriteDeadLettersAsync(DeliveredBatch[] deadLetters, IReadOnlyList<Acknowledgement> acknowledgements)
    {
        Task logged = Task.CompletedTask;
        foreach (DeliveredBatch batch in deadLetters)
        {
            for (long offset = batch.FirstOffset; offset <= batch.LastOffset; offset++)
            {
                DeliveredBatch deadLetter = batch with { FirstOffset = offset, LastOffset = offset };
                if (!await WriteDeadLetterAsync(deadLetter, acknowledgements).ConfigureAwait(false))
                {
                    return;
                }

                // Each record is logged separately, during the next write. The next leader repeats the dead letters that are not logged.
                await logged.ConfigureAwait(false);
                logged = ReleaseAsync((records, _) => records.Archive(deadLetter));
            }
        }

        await logged.ConfigureAwait(false);
    }

    /// <summary>Writes a dead letter; false if this broker no longer leads.</summary>
    private async Task<bool> WriteDeadLetterAsync(DeliveredBatch deadLetter, IReadOnlyList<Acknowledgement> acknowledgements)
    {
        bool isRejected = DeliveryJournal.IsRejected(deadLetter, acknowledgements, Limits);
        int failures = 0;
        while (!await TryAsync(() => _environment.DeadLetters.TryWriteAsync(Id, deadLetter.FirstOffset, deadLetter.DeliveryCount, isRejected, _stopped.Token)).ConfigureAwait(false))
        {
            await PauseAsync(DeadLetterRetries.After(++failures)).ConfigureAwait(false);
            if (_stopped.IsCancellationRequested)
            {
                return false;
            }
        }

        return true;
    }
}
