using Compat.Checking.Histories;
using static Compat.Checking.Histories.ClientLibrary;

namespace Compat.Checking.Verdicts;

/// <summary>The table of likely causes. Each has a fix for any client, and the exact change for some libraries.</summary>
internal sealed class Cause(string text, string generalFix, Dictionary<ClientLibrary, string>? fixes = null)
{
    public static readonly Cause EarlyCommit = new(
        "Offsets are committed before the work is finished.",
        "Commit an offset only after the record's outputs are acknowledged.",
        new()
        {
            [Librdkafka] = "Set enable.auto.offset.store=false, and store each offset after a successful delivery report.",
            [Dotnet] = "Set EnableAutoOffsetStore = false, await ProduceAsync, and then call StoreOffset.",
            [Java] = "Set enable.auto.commit=false, wait with send(...).get(), and then call commitSync.",
            [Spring] = "Wait with send(...).get() before the listener returns.",
            [KafkaJs] = "Await producer.send and all other work before eachMessage returns.",
            [KafkaPython] = "Set enable_auto_commit=False, wait with send(...).get(), and then call commit.",
            [Aiokafka] = "Set enable_auto_commit=False, await send_and_wait, and then await commit.",
            [Sarama] = "Call MarkMessage only after SyncProducer.SendMessage has succeeded.",
            [KafkaGo] = "Replace ReadMessage with FetchMessage, and call CommitMessages after WriteMessages has succeeded.",
            [FranzGo] = "Use ProduceSync, and check its error before the next poll.",
        });

    public static readonly Cause UncheckedDelivery = new(
        "An output fails, and its input is committed nevertheless.",
        "Check the result of every send. After an error, retry or exit without a commit.",
        new()
        {
            [Librdkafka] = "Read each delivery report, because flush also returns after a failure. Store or commit only after a success.",
            [Dotnet] = "Set EnableAutoOffsetStore = false, await ProduceAsync, retry after a ProduceException, and then call StoreOffset.",
            [Java] = "Wait with send(...).get(), and then call commitSync. Set enable.auto.commit=false, or close commits the whole poll.",
            [Spring] = "Wait with send(...).get(), and let its exception leave the listener.",
            [KafkaJs] = "Await producer.send, and let its error leave eachMessage.",
            [KafkaPython] = "Set enable_auto_commit=False, and commit only after send(...).get() has succeeded.",
            [Aiokafka] = "Set enable_auto_commit=False, and commit only after send_and_wait has succeeded.",
            [Sarama] = "Check the error of SendMessage. After an error, retry or exit without MarkMessage.",
            [KafkaGo] = "Use FetchMessage, and check the error of WriteMessages. After an error, retry or exit without CommitMessages.",
            [FranzGo] = "Use ProduceSync, and check its error before the next poll.",
        });

    public static readonly Cause WeakAcks = new(
        "The producer does not wait until all replicas have its records.",
        "Set acks=all, and commit only after the acknowledgement.",
        new()
        {
            [Sarama] = "Set Producer.RequiredAcks = WaitForAll, and call MarkMessage only after SendMessage has succeeded.",
            [KafkaGo] = "Set RequiredAcks: RequireAll, and call CommitMessages only after WriteMessages has succeeded.",
        });

    public static readonly Cause ReusedSequence = new(
        "The idempotent producer gave a new record the sequence number of an earlier one.",
        "Update the client library. After a failed send, create a new producer.",
        new() { [KafkaJs] = "Give each record a key or a partition, because a retry chooses the partition again." });

    public static readonly Cause ResetToLatest = new(
        "The group had no committed offset yet, so the consumer started again at the end of the partition.",
        "Set auto.offset.reset=earliest.",
        new()
        {
            [Dotnet] = "Set AutoOffsetReset = AutoOffsetReset.Earliest.",
            [Spring] = "Set spring.kafka.consumer.auto-offset-reset=earliest.",
            [KafkaJs] = "Subscribe with fromBeginning: true.",
            [KafkaPython] = "Set auto_offset_reset='earliest'.",
            [Aiokafka] = "Set auto_offset_reset='earliest'.",
            [Sarama] = "Set Consumer.Offsets.Initial = OffsetOldest.",
            [KafkaGo] = "Set StartOffset: FirstOffset.",
            [FranzGo] = "Set ConsumeResetOffset(NewOffset().AtStart()).",
        });

    public static readonly Cause CommitAtStop = new(
        "The application stops with records that are committed but not finished.",
        "At SIGTERM, finish the current records and wait for their outputs. Commit only finished records.",
        new() { [KafkaJs] = "With eachBatch, set eachBatchAutoResolve: false, and call resolveOffset after each record's awaited work." });

    public static readonly Cause SwallowedError = new(
        "The work fails, and the record is committed nevertheless.",
        "Retry until the work succeeds, or write the record to a dead-letter topic. Commit only after that.",
        new() { [Spring] = "Give DefaultErrorHandler an unlimited back-off. By default it skips a record after ten attempts." });

    public static readonly Cause SkippedWithPoison = new(
        "An invalid record ends the work on other records, and they are committed nevertheless.",
        "Catch the error for each record, write that record to a dead-letter topic, and continue with the next.");

    public static readonly Cause EarlyAcceptance = new(
        "The share consumer accepts records whose work has not succeeded.",
        "Set share.acknowledgement.mode=explicit. Accept a record after its outputs are acknowledged, and release it after an error.");

    public static readonly Cause DeliveryLimit = new(
        "The record has reached the share group's delivery limit.",
        "Reject invalid records one by one, and retry temporary errors before you release a record.");

    public static readonly Cause CommitTooLow = new(
        "The application commits the offset of the finished record instead of the next one.",
        "Commit the record's offset plus 1.");

    public static readonly Cause NoCommitAtStop = new(
        "The application does not commit its finished work when it stops.",
        "At SIGTERM, finish the current records, commit them, and close the consumer.",
        new() { [FranzGo] = "At SIGTERM, finish the current poll, and call CommitUncommittedOffsets before Close." });

    public static readonly Cause NoIdempotence = new(
        "The producer is not idempotent, so a retry writes its records again.",
        "Set enable.idempotence=true.",
        new()
        {
            [Dotnet] = "Set EnableIdempotence = true.",
            [KafkaJs] = "Create the producer with idempotent: true, and give each record a key or a partition.",
            [KafkaPython] = "Set enable_idempotence=True, which needs kafka-python 2.2 or later.",
            [Aiokafka] = "Set enable_idempotence=True.",
            [Sarama] = "Set Producer.Idempotent = true, Producer.RequiredAcks = WaitForAll and Net.MaxOpenRequests = 1.",
            [KafkaGo] = "Its writer has no idempotence, so the readers of the output must ignore repeated ids.",
            [FranzGo] = "Remove DisableIdempotentWrite.",
        });

    public static readonly Cause OvertakenRetry =
        NoIdempotence.WithText("The producer is not idempotent, so later records overtake a retry.");

    public static readonly Cause ConcurrentWork = new(
        "Records with the same key are processed or retried independently.",
        "Finish a record, including its retries, before the next one with the same key.");

    public static readonly Cause OffsetsOutsideTransaction = new(
        "The outputs are in a transaction, but the offsets are committed outside it.",
        "Send the offsets to the transaction before you commit it, and do not commit with the consumer.");

    public static readonly Cause Redelivery = new(
        "Work that was not yet committed is repeated, as at-least-once delivery allows.",
        "Make the work idempotent, for example with a unique key, or write outputs and offsets in one transaction.",
        new() { [Streams] = "Set processing.guarantee=exactly_once_v2." });

    public static readonly Cause ReadUncommitted = new(
        "The consumer reads the records of aborted transactions.",
        "Set isolation.level=read_committed.",
        new()
        {
            [Dotnet] = "Set IsolationLevel = IsolationLevel.ReadCommitted.",
            [KafkaJs] = "Remove readUncommitted: true.",
            [KafkaPython] = "Set isolation_level='read_committed', which needs kafka-python 2.2 or later.",
            [Aiokafka] = "Set isolation_level='read_committed'.",
            [Sarama] = "Set Consumer.IsolationLevel = ReadCommitted.",
            [KafkaGo] = "Its reader returns aborted records even with ReadCommitted. Use another library for transactional inputs.",
            [FranzGo] = "Add FetchIsolationLevel(ReadCommitted()).",
        });

    public static readonly Cause Poison = new(
        "An invalid record fails at every attempt, and blocks the records after it.",
        "Catch decoding and validation errors, also for null keys and values. Write the record to a dead-letter topic, and continue.",
        new()
        {
            [Spring] = "Wrap the deserializers in ErrorHandlingDeserializer, and add a DeadLetterPublishingRecoverer.",
            [Streams] = "Set deserialization.exception.handler to LogAndContinueExceptionHandler, and filter null values.",
        });

    public static readonly Cause IgnoredCommits = new(
        "The consumer starts at the end of the partition, although its group has a committed offset.",
        "Start at the committed offset.");

    public static readonly Cause NoCommits = new(
        "The consumer commits no offsets, and starts at the end of the partition.",
        "Give the consumer a fixed group, and commit each record after its work.");

    public static readonly Cause RetriesExhausted = new(
        "The application gives up on an output that keeps failing, and commits its input.",
        "Retry without a limit, exit without a commit, or write the record to a dead-letter topic.");

    public static readonly Cause EarlyResponse = new(
        "The service reports success before its outputs are safe.",
        "Respond with success only after the outputs are acknowledged, or after they are stored in an outbox.");

    public static readonly Cause DualWrite = new(
        "The service writes a row and a record separately, and only the row succeeds.",
        "Store the record in an outbox table, in the row's transaction. Send it from there until it is acknowledged.");

    public static readonly Cause StateNotAtomic = new(
        "An input changes the state twice, or not at all.",
        "Store each input's id in the transaction that changes the state, and skip known ids. Commit or respond after that.");

    public static readonly Cause IgnoredStatus = new(
        "An HTTP request fails, and its input counts as finished nevertheless.",
        "Check the status of every response. Retry after a network error or a status of 500 or more, until the request succeeds.");

    public static readonly Cause NoReconnect = new(
        "After one error, the application treats every record as invalid.",
        "Open a new connection after an error, or exit. Write only invalid records to the dead-letter topic.");

    public static readonly Cause NoAcceptance = new(
        "An error has left the service unable to handle requests.",
        "After an error that a client cannot recover from, create a new client, or exit, so that the process restarts.");

    public static readonly Cause NoRecovery = new(
        "An error has ended or blocked the consuming loop.",
        "Catch a failed commit and keep polling. After an error that the client cannot recover from, exit, so that the process restarts.");

    public string Text => text;

    public string FixFor(ClientLibrary? library) =>
        library is not null && fixes?.GetValueOrDefault(library) is { } fix ? $"{library.Name}: {fix}" : generalFix;

    private Cause WithText(string other) => new(other, generalFix, fixes);
}
