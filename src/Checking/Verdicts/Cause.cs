namespace Compat.Checking.Verdicts;

/// <summary>A likely cause, and the rule that cures it in any client. Methods and settings belong in <see cref="LibraryAdvice"/>.</summary>
internal sealed class Cause(string text, string rule, Cause? root = null)
{
    public static readonly Cause EarlyCommit = new(
        "Offsets are committed before the work is finished.",
        "Commit an offset only after the record's outputs are acknowledged. Retry a failed one without a limit, or exit without a commit.");

    public static readonly Cause UncheckedDelivery = new(
        "An output fails, and its input is committed nevertheless.",
        "Check the result of every send. Retry a failed one without a limit, or exit without a commit.",
        EarlyCommit);

    public static readonly Cause WeakAcks = new(
        "The producer does not wait until all replicas have its records.",
        "Require the acknowledgement of all replicas, and commit only after it.");

    public static readonly Cause ReusedSequence = new(
        "The idempotent producer gave a new record the sequence number of an earlier one.",
        "Update the client library. After a failed send, create a new producer.");

    public static readonly Cause ResetToLatest = new(
        "The group had no committed offset yet, so the consumer started again at the end of the partition.",
        "Let a group without offsets start at the earliest offset.");

    public static readonly Cause CommitAtStop = new(
        "The application stops with records that are committed but not finished.",
        "At SIGTERM, finish the current records and wait for their outputs. Commit only finished records.",
        EarlyCommit);

    public static readonly Cause SwallowedError = new(
        "The work fails, and the record is committed nevertheless.",
        "Retry until the work succeeds, or write the record to a dead-letter topic. Commit only after that.");

    public static readonly Cause RegistryErrorAsInvalid = new(
        "The application treats a failure of the schema registry like an invalid record.",
        "After a network error or a status of 500 or more from the registry, retry the record without a limit, or exit without a commit. "
            + "Skip or dead-letter only a record that is itself invalid.");

    public static readonly Cause UncheckedErrorPath = new(
        "A write to a dead-letter or retry topic fails, and its input is committed nevertheless.",
        "Wait for the acknowledgement of a dead letter or a retry, as for an output. Retry a failed one without a limit, "
            + "or exit without a commit.");

    public static readonly Cause SkippedWithPoison = new(
        "An invalid record ends the work on other records, and they are committed nevertheless.",
        "Catch the error for each record, write that record to a dead-letter topic, and continue with the next.");

    public static readonly Cause EarlyAcceptance = new(
        "The share consumer accepts records whose work has not succeeded.",
        "Acknowledge explicitly. Accept a record after its outputs are acknowledged. Each release uses up a delivery, so retry first, "
            + "and only release it after an error that remains.");

    public static readonly Cause DeliveryLimit = new(
        "The record has reached the share group's delivery limit.",
        "Reject invalid records one by one, and retry temporary errors before you release a record.");

    public static readonly Cause CommitTooLow = new(
        "The application commits the offset of the finished record instead of the next one.",
        "Commit the record's offset plus 1.");

    public static readonly Cause NoCommitAtStop = new(
        "The application does not commit its finished work when it stops.",
        "At SIGTERM, finish the current records, commit them, and close the consumer.");

    public static readonly Cause Resent = new(
        "Kafka delivered the input once, and the application repeated its output, for example from an outbox or in a retry.",
        "Mark each acknowledged output as sent, also at SIGTERM. A crash can still repeat one, so make its readers idempotent.");

    public static readonly Cause NoIdempotence = new(
        "The producer is not idempotent, so a retry writes its records again.",
        "Enable the producer's idempotence, together with acknowledgements from all replicas.");

    public static readonly Cause OvertakenRetry =
        new("The producer is not idempotent, so later records overtake a retry.", NoIdempotence.Rule, NoIdempotence);

    public static readonly Cause ConcurrentWork = new(
        "Records with the same key are processed or retried independently.",
        "Finish a record, including its retries, before the next one with the same key.");

    public static readonly Cause OffsetsOutsideTransaction = new(
        "The outputs are in a transaction, but the offsets are committed outside it.",
        "Send the offsets to the transaction before you commit it, and do not commit with the consumer.");

    public static readonly Cause Redelivery = new(
        "Work that was not yet committed is repeated, as at-least-once delivery allows.",
        "Make the work idempotent, for example with a unique key, or write outputs and offsets in one transaction.");

    public static readonly Cause ReadUncommitted = new(
        "The consumer reads the records of aborted transactions.",
        "Set the consumer's isolation level so that it reads only committed records.");

    public static readonly Cause Poison = new(
        "An invalid record fails at every attempt, and blocks the records after it.",
        "Catch decoding and validation errors, also for null keys and values. Write the record to a dead-letter topic, and continue.");

    public static readonly Cause IgnoredCommits = new(
        "The consumer starts at the end of the partition, although its group has a committed offset.",
        "Start at the committed offset.");

    public static readonly Cause NoCommits = new(
        "The consumer commits no offsets, and starts at the end of the partition.",
        "Give the consumer a fixed group, and commit each record after its work.");

    public static readonly Cause RetriesExhausted = new(
        "The application gives up on an output that keeps failing, and commits its input.",
        "Retry without a limit, exit without a commit, or write the record to a dead-letter topic.",
        UncheckedDelivery);

    public static readonly Cause EarlyResponse = new(
        "The service reports success before its outputs are safe.",
        "Respond with success only after the outputs are acknowledged, or after they are stored in an outbox.");

    public static readonly Cause DualWrite = new(
        "The service writes a row and a record separately, and only the row succeeds.",
        "Store the record in an outbox table, in the row's transaction. Send it from there until it is acknowledged.");

    public static readonly Cause StateNotAtomic = new(
        "An input changes the state twice, or not at all.",
        "Store each input's id in the transaction that changes the state, and skip known ids. Commit or respond only if it succeeds.");

    public static readonly Cause IgnoredStatus = new(
        "An HTTP request fails, and its input counts as finished nevertheless.",
        "Check the status of every response. Retry after a network error or a status of 500 or more, until the request succeeds.");

    public static readonly Cause NoReconnect = new(
        "After one error, the application treats every record as invalid.",
        "Open a new connection after an error, or exit. Write only invalid records to the dead-letter topic.");

    public static readonly Cause LetterBesideWork = new(
        "A record gets a dead letter although its work succeeds, for example because its commit fails.",
        "Write a dead letter only if the work itself has failed. "
            + "A crash can still leave both, so let the work skip the ids that it knows.");

    public static readonly Cause NoAcceptance = new(
        "An error has left the service unable to handle requests.",
        "After an error that a client cannot recover from, create a new client, or exit, so that the process restarts.");

    public static readonly Cause ChangingGroup = new(
        "The consumer has a new group at each start, and starts at the end of the partition.",
        "Give the consumer a fixed group id.");

    public static readonly Cause NoRecovery = new(
        "An error has ended or blocked the consuming loop.",
        "Keep consuming after a temporary error, such as a failed commit. After any other error, exit, so that the process restarts.");

    // The setting is part of the rule, because it applies to every framework on that library.
    public static readonly Cause ClientHang = new(
        "The client library hangs while it sends offsets to a transaction. That is a known bug: librdkafka issue 5511.",
        "Set metadata.recovery.strategy=none in the producer, which prevents the hang after a lost connection to all brokers. "
            + "If only the group's coordinator fails, the call can still hang and ignore its timeout, so exit when it takes too long.");

    public static readonly Cause ErrorAsAnswer = new(
        "A temporary error or a repeated input changes the application's answer.",
        "Unless that is intended, retry after a temporary error, and give a repeated input its first answer.");

    public string Text => text;

    public string Rule => rule;

    /// <summary>The cause that also explains this one, if the same check has found it. Its rule must cover both.</summary>
    public Cause? Root => root;
}
