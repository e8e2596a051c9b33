using System.Text;
using System.Text.Json;
using Compat.Load.Librdkafka;
using Confluent.Kafka;

namespace Compat.CheckedWorker;

/// <summary>
/// Copies orders to invoices. Each argument is a consumer setting, a way of working, or a bug. Any error ends the process.
/// </summary>
internal sealed class Worker(string[] traits, CancellationToken stopping) : IDisposable
{
    private const int PollMs = 50;
    private const int WriteDelayMs = 2000;
    private const int BackOffMs = 42_000;
    private const int SwappedOffset = 8;
    private const int PostAttempts = 10;
    private const int WriteAttempts = 200;
    private const string AnswerHeader = "answer";
    private const string DeadLetters = "orders.dead";
    private const string Retries = "orders.retry";

    private static readonly string Servers = Environment.GetEnvironmentVariable("KAFKA_BOOTSTRAP_SERVERS")!;
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly AvroCopier? _avro = traits.Contains("avro") ? new() : null;
    private readonly IProducer<byte[]?, byte[]> _producer = new ProducerBuilder<byte[]?, byte[]>(new ProducerConfig
    {
        BootstrapServers = Servers,
        EnableIdempotence = true,
        TransactionalId = traits.Contains("transactions") ? "billing" : null,
        LingerMs = 0,
        AllowAutoCreateTopics = !traits.Contains("creates-no-topics"),
    }).Build();

    private readonly Dictionary<int, Message<byte[], byte[]>> _postponed = [];
    private Task _laterWrites = Task.CompletedTask;

    public void Run()
    {
        var settings = traits.Select(trait => trait.Split('=')).Where(pair => pair.Length == 2)
            .ToDictionary(pair => pair[0], pair => pair[1]);
        settings["bootstrap.servers"] = Servers;
        settings["group.id"] = "billing";
        if (traits.Contains("one-replica"))
        {
            using IAdminClient admin = new DependentAdminClientBuilder(_producer.Handle).Build();
            Task created = admin.CreateTopicsAsync([new() { Name = "invoices", NumPartitions = 1, ReplicationFactor = 1 }]);

            // After a restart, the topic exists.
            created.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing).GetAwaiter().GetResult();
        }

        if (traits.Contains("share"))
        {
            ConsumeShared(settings);
        }
        else if (Environment.GetEnvironmentVariable("QUEUE") is { } queue)
        {
            ConsumeFiles(queue, order => Write(key: null, order));
        }
        else
        {
            Task intake = Environment.GetEnvironmentVariable("INTAKE") is { } folder
                ? Task.Run(() => ConsumeFiles(folder, Publish))
                : Task.CompletedTask;
            settings.TryAdd("enable.auto.commit", "false");
            settings.TryAdd("auto.offset.reset", "earliest");
            Consume(new ConsumerConfig(settings));
            intake.Wait();
        }
    }

    public void Dispose()
    {
        _producer.Dispose();
        _avro?.Dispose();
        _http.Dispose();
    }

    private void Consume(ConsumerConfig config)
    {
        if (traits.Contains("transactions"))
        {
            _producer.InitTransactions(Limit);
        }

        using IConsumer<byte[], byte[]> consumer = new ConsumerBuilder<byte[], byte[]>(config).Build();
        string[] topics = traits.Contains("needs-refunds") ? ["orders", "refunds"] : ["orders"];
        consumer.Subscribe(traits.Contains("retry-topic") ? [.. topics, Retries] : topics);
        while (!stopping.IsCancellationRequested)
        {
            try
            {
                if (consumer.Consume(PollMs) is { } order)
                {
                    Handle(consumer, order);
                }
            }
            catch (ConsumeException e) when (!traits.Contains("needs-refunds"))
            {
                Console.Error.WriteLine(e.Message);
            }
        }

        consumer.Close();
    }

    private void Handle(IConsumer<byte[], byte[]> consumer, ConsumeResult<byte[], byte[]> order)
    {
        TopicPartitionOffset[] next = [new(order.TopicPartition, order.Offset + (traits.Contains("commits-too-low") ? 0 : 1))];
        if (order.Message.Headers.TryGetLastBytes(AnswerHeader, out _))
        {
            consumer.Commit(next);
        }
        else if (traits.Contains("transactions"))
        {
            _producer.BeginTransaction();
            Write(order.Message.Key, order.Message.Value);
            if (traits.Contains("offsets-outside"))
            {
                _producer.CommitTransaction();
                consumer.Commit(next);
                return;
            }

            _producer.SendOffsetsToTransaction(next, consumer.ConsumerGroupMetadata, Limit);
            _producer.CommitTransaction();
        }
        else if (traits.Contains("writes-later"))
        {
            _laterWrites = WriteLaterAsync(order.Message, _laterWrites);
        }
        else if (traits.Contains("swaps") && order.Offset == SwappedOffset)
        {
            _postponed[order.Partition] = order.Message;
        }
        else if (traits.Contains("no-commit-calls"))
        {
            Write(order.Message.Key, order.Message.Value);
        }
        else if (traits.Contains("commits-first"))
        {
            consumer.Commit(next);
            Write(order.Message.Key, order.Message.Value);
        }
        else
        {
            WriteOrDivert(order.Message);
            consumer.Commit(next);
            if (_postponed.Remove(order.Partition, out Message<byte[], byte[]>? earlier))
            {
                Write(earlier.Key, earlier.Value);
            }
        }
    }

    private static bool IsValid(byte[]? order)
    {
        try
        {
            using var json = JsonDocument.Parse(order);
            return json.RootElement.TryGetProperty("quantity", out JsonElement quantity) && quantity.GetInt32() > 0;
        }
        catch (JsonException)
        {
            return false;
        }
    }

    private void WriteOrDivert(Message<byte[], byte[]> order)
    {
        if (traits.Contains("validates") && !IsValid(order.Value))
        {
            Divert(DeadLetters, order);
            return;
        }

        try
        {
            Write(order.Key, order.Value);
        }
        catch (Exception) when (traits.Contains("dead-letters-errors"))
        {
            Divert(DeadLetters, order);
        }
        catch (Exception) when (traits.Contains("retry-topic"))
        {
            stopping.WaitHandle.WaitOne(PollMs);
            Divert(Retries, order);
        }
    }

    private void Divert(string topic, Message<byte[], byte[]> order)
    {
        try
        {
            _producer.ProduceAsync(topic, new() { Key = order.Key, Value = order.Value }).GetAwaiter().GetResult();
        }
        catch (KafkaException e) when (traits.Contains("unchecked-diversions"))
        {
            Console.Error.WriteLine(e.Message);
        }
    }

    private byte[] InvoiceOf(byte[]? order)
    {
        while (true)
        {
            try
            {
                return _avro?.CopyAsync(order!).GetAwaiter().GetResult() ?? order ?? [];
            }
            catch (Exception) when (traits.Contains("waits-for-registry"))
            {
                stopping.WaitHandle.WaitOne(PollMs);
            }
        }
    }

    private async Task WriteLaterAsync(Message<byte[], byte[]> order, Task earlier)
    {
        await Task.WhenAll(earlier, Task.Delay(WriteDelayMs));
        Write(order.Key, order.Value);
    }

    private void Publish(byte[] order) => _producer.ProduceAsync("orders", new() { Value = order }).GetAwaiter().GetResult();

    // Unless they are durable, the files stand for a queue in memory, so a start forgets them.
    private void ConsumeFiles(string queue, Action<byte[]> handle)
    {
        if (Directory.Exists(queue) && !traits.Contains("durable"))
        {
            Array.ForEach(Directory.GetFiles(queue), File.Delete);
        }

        Directory.CreateDirectory(queue);
        while (!stopping.WaitHandle.WaitOne(PollMs))
        {
            foreach (string file in Directory.GetFiles(queue))
            {
                handle(File.ReadAllBytes(file));
                File.Delete(file);
            }
        }
    }

    private void ConsumeShared(Dictionary<string, string> settings)
    {
        settings["share.acknowledgement.mode"] = "explicit";
        using var consumer = new NativeShareConsumer(settings, "orders");
        while (!stopping.IsCancellationRequested)
        {
            consumer.Poll(PollMs, (in NativeSharedRecord order) =>
            {
                bool isWritten = TryWrite(order.Value.ToArray());
                order.Acknowledge(isWritten ? ShareAnswer.Accept : ShareAnswer.Release);
            });
        }
    }

    // After a refusal, librdkafka fails at once until it has new metadata. Releasing meanwhile would use up the delivery limit.
    private bool TryWrite(byte[] value)
    {
        for (int attempt = 0; attempt < WriteAttempts; attempt++)
        {
            try
            {
                Write(key: null, value);
                return true;
            }
            catch (KafkaException)
            {
                stopping.WaitHandle.WaitOne(PollMs);
            }
        }

        return false;
    }

    private void Post(string url, byte[] value)
    {
        for (int attempt = 1; attempt <= PostAttempts; attempt++)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, url) { Content = new ByteArrayContent(value) };
            using HttpResponseMessage response = _http.Send(request);
            if (response.IsSuccessStatusCode)
            {
                return;
            }
        }

        throw new HttpRequestException($"{url} failed {PostAttempts} times.");
    }

    private void Write(byte[]? key, byte[]? value)
    {
        if (value is null && traits.Contains("rejects-null"))
        {
            throw new InvalidDataException("The order is null.");
        }

        if (Environment.GetEnvironmentVariable("VALUE_SIZE") is { } size && size != $"{value?.Length}")
        {
            throw new InvalidDataException($"The order has {value?.Length} bytes.");
        }

        try
        {
            if (Environment.GetEnvironmentVariable("TARGET") is { } url)
            {
                Post(url, value ?? []);
                return;
            }

            if (Environment.GetEnvironmentVariable("TABLE") is { } table)
            {
                File.AppendAllLines(table, [Encoding.UTF8.GetString(value ?? [])]);
                return;
            }

            byte[] invoice = InvoiceOf(value);
            if (traits.Contains("answers-in-orders"))
            {
                Headers headers = [new Header(AnswerHeader, [])];
                _producer.ProduceAsync("orders", new() { Key = key, Value = invoice, Headers = headers }).GetAwaiter().GetResult();
                return;
            }

            _producer.ProduceAsync("invoices", new() { Key = key, Value = invoice }).GetAwaiter().GetResult();
            if (Array.Find(["shipments", "invoices"], topic => traits.Contains($"unchecked-{topic}")) is { } second)
            {
                _producer.Produce(second, new() { Key = key, Value = invoice });
                _producer.Flush(Limit);
            }
        }
        catch (KafkaException) when (traits.Contains("backs-off"))
        {
            Task.Delay(BackOffMs, stopping).Wait();
            Write(key, value);
        }
        catch (Exception e) when (traits.Contains("swallows-errors"))
        {
            Console.Error.WriteLine(e.Message);
        }
    }
}
