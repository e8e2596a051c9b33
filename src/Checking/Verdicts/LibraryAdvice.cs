using Compat.Checking.Histories;
using static Compat.Checking.Histories.ClientLibrary;
using static Compat.Checking.Verdicts.Cause;

namespace Compat.Checking.Verdicts;

/// <summary>
/// The table of changes that name a method or setting. Add a row only after an application with that change has passed the scenario.
/// A framework does not inherit its library's rows, because it hides those methods and has other defaults.
/// A change that suits only some applications names their situation, because a broker cannot see code or settings.
/// </summary>
internal static class LibraryAdvice
{
    private static readonly Cause[] Unawaited = [EarlyCommit, UncheckedDelivery];
    private static readonly Cause[] Retries = [NoIdempotence, OvertakenRetry];

    private static readonly Change[] Changes =
    [
        new(Librdkafka, "With automatic commits, set enable.auto.offset.store=false, and store each offset after the work.", EarlyCommit),
        new(Librdkafka, "With manual commits, set only enable.auto.commit=false, and commit each message after its work.", EarlyCommit),
        new(Librdkafka, "Read each delivery report, because flush also returns after a failure.", UncheckedDelivery, EarlyResponse),
        new(Librdkafka, "Set auto.offset.reset=earliest.", ResetToLatest),
        new(Librdkafka, "Set enable.idempotence=true.", Retries),
        new(Librdkafka, "Set isolation.level=read_committed.", ReadUncommitted),

        new(
            Dotnet,
            "Await ProduceAsync or the other work. With automatic commits, set EnableAutoOffsetStore = false, and call StoreOffset "
                + "after the work. With manual commits, set only EnableAutoCommit = false, and call Commit(result) after the work.",
            Unawaited),
        new(Dotnet, "Retry after a ProduceException.", UncheckedDelivery),
        new(Dotnet, "Await ProduceAsync before the response.", EarlyResponse),
        new(Dotnet, "Set AutoOffsetReset = AutoOffsetReset.Earliest.", ResetToLatest),
        new(Dotnet, "Set EnableIdempotence = true.", Retries),
        new(Dotnet, "Set IsolationLevel = IsolationLevel.ReadCommitted.", ReadUncommitted),
        new(Dotnet, "In ProducerConfig, set MetadataRecoveryStrategy = MetadataRecoveryStrategy.None.", ClientHang),

        new(Wolverine, "Add ProcessInline() to the listener and SendInline() to the publishing rule.", [.. Unawaited, CommitAtStop]),
        new(
            Wolverine,
            "Even SendInline() discards a message after three attempts. Configure a message store, "
                + "and use UseDurableOutbox() instead, with ProcessInline() on the listener.",
            RetriesExhausted),
        new(Wolverine, "In ConfigureConsumers, set AutoOffsetReset = AutoOffsetReset.Earliest.", ResetToLatest),
        new(Wolverine, "In ConfigureProducers, set EnableIdempotence = true.", Retries),

        new(KafkaFlow, "Retry the send inside the handler until it succeeds.", UncheckedDelivery),

        new(Java, "Set enable.auto.commit=false, wait with send(...).get(), and then call commitSync.", Unawaited),
        new(Java, "Set isolation.level=read_committed.", ReadUncommitted),

        new(Spring, "Wait with send(...).get() in the listener. With @SendTo, set spring.kafka.producer.transaction-id-prefix.", Unawaited),
        new(
            Spring,
            "DefaultErrorHandler skips a record after ten attempts. Give it an unlimited back-off, "
                + "and pass validation errors to addNotRetryableExceptions.",
            SwallowedError),
        new(Spring, "Its default error handler gives up after ten attempts, so remove that limit.", RetriesExhausted),
        new(Spring, "Wrap deserializers in ErrorHandlingDeserializer, and pass validation errors to addNotRetryableExceptions.", Poison),
        new(Spring, "With Spring Boot, set spring.kafka.consumer.isolation-level=read_committed.", ReadUncommitted),

        new(SpringCloudStream, "Set spring.cloud.stream.kafka.default.producer.sync=true.", Unawaited),
        new(SpringCloudStream, "Its consumer gives up after three attempts by default, so remove that limit.", RetriesExhausted),

        new(Quarkus, "Set both enable.idempotence=true and acks=all under mp.messaging.outgoing.CHANNEL.", Retries),
        new(
            Quarkus,
            "Set fail-on-deserialization-failure=false and failure-strategy=dead-letter-queue under mp.messaging.incoming.CHANNEL, "
                + "and rebuild.",
            Poison),

        new(Streams, "Set processing.guarantee=exactly_once_v2.", [.. Unawaited, Redelivery]),
        new(
            Streams,
            "If invalid records may be dropped, "
                + "set deserialization.exception.handler to org.apache.kafka.streams.errors.LogAndContinueExceptionHandler, "
                + "and processing.exception.handler to org.apache.kafka.streams.errors.LogAndContinueProcessingExceptionHandler.",
            Poison),
        new(Streams, "Exit from a state listener when the state is ERROR.", NoRecovery),

        new(KafkaJs, "Await producer.send and all other work in the handler, and let their errors leave it.", Unawaited),
        new(KafkaJs, "With eachBatch, set eachBatchAutoResolve: false, and call resolveOffset after each record's work.", CommitAtStop),
        new(KafkaJs, "Subscribe with fromBeginning: true.", ResetToLatest),
        new(KafkaJs, "Create the producer with idempotent: true.", Retries),
        new(KafkaJs, "Give each record a key or a partition, because a retry chooses the partition again.", [.. Retries, ReusedSequence]),

        new(
            NestJs,
            "If the handler emits, write await lastValueFrom(client.emit(...)), and let its error leave the handler. "
                + "NestJS does not await the reply of a @MessagePattern handler, so its caller must repeat a request without a reply.",
            [.. Unawaited, CommitAtStop]),
        new(NestJs, "Call app.enableShutdownHooks().", CommitAtStop, NoCommitAtStop),
        new(NestJs, "Add subscribe: { fromBeginning: true } to the microservice's options.", ResetToLatest),
        new(NestJs, "Add producer: { idempotent: true } to the client's options, and emit each record with a key.", Retries),

        new(Platformatic, "Consume with autocommit: false, await producer.send, and then await message.commit().", Unawaited),
        new(Platformatic, "Set mode: 'committed'.", [.. Unawaited, IgnoredCommits, ResetToLatest]),
        new(Platformatic, "Set fallbackMode: 'earliest'.", ResetToLatest),
        new(Platformatic, "Create the producer with idempotent: true.", Retries),

        new(KafkaPython, "Set enable_auto_commit=False, wait with send(...).get(), and then call commit.", Unawaited),
        new(KafkaPython, "Set auto_offset_reset='earliest'.", ResetToLatest),
        new(KafkaPython, "Set enable_idempotence=True, which needs version 2.2 or later.", Retries),
        new(KafkaPython, "Set isolation_level='read_committed', which needs version 2.2 or later.", ReadUncommitted),

        new(Aiokafka, "Set enable_auto_commit=False, await send_and_wait, and then await commit.", Unawaited),
        new(Aiokafka, "Set auto_offset_reset='earliest'.", ResetToLatest),
        new(Aiokafka, "Set isolation_level='read_committed'.", ReadUncommitted),
        new(Aiokafka, "Set enable_idempotence=True.", Retries),

        new(FastStream, "Give the subscriber a group_id.", NoCommits),
        new(FastStream, "Set ack_policy=AckPolicy.NACK_ON_ERROR, and add a handler for invalid records.", [.. Unawaited, NoCommits]),

        new(Sarama, "Set Consumer.Offsets.Initial = OffsetOldest.", ResetToLatest),
        new(Sarama, "Set Producer.Idempotent = true, Producer.RequiredAcks = WaitForAll and Net.MaxOpenRequests = 1.", Retries),

        new(KafkaGo, "Set RequiredAcks: RequireAll.", [.. Unawaited, WeakAcks]),
        new(KafkaGo, "Replace ReadMessage with FetchMessage, and call CommitMessages after a successful write.", [.. Unawaited, WeakAcks]),
        new(KafkaGo, "Its writer has no idempotence, so the readers of the output must ignore repeated ids.", Retries),
        new(KafkaGo, "Its reader returns aborted records at every isolation level, so use another library.", ReadUncommitted),

        new(FranzGo, "Use ProduceSync, and check its error before the next poll.", Unawaited),
    ];

    /// <summary>The rule of a cause, and the library's changes for that cause and for its effects.</summary>
    public static string For(ClientLibrary? library, Cause cause, params Cause[] effects)
    {
        List<string> changes =
        [
            .. Changes.Where(change => change.Library == library && change.Cures.Intersect([cause, .. effects]).Any())
                .Select(change => change.Text),
        ];
        return changes.Count == 0 ? cause.Rule : $"{cause.Rule} {library!.Name}: {string.Join(' ', changes)}";
    }

    private sealed record Change(ClientLibrary Library, string Text, params Cause[] Cures);
}
