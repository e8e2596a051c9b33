using System.Runtime.InteropServices;

namespace Compat.Load.Librdkafka;

/// <summary>What a worker says of a record, as librdkafka numbers it.</summary>
public enum ShareAnswer
{
    Accept = 1,
    Release = 2,
    Reject = 3,
}

/// <summary>Takes a record of a share group while its memory is borrowed.</summary>
public delegate void SharedRecordHandler(in NativeSharedRecord record);

/// <summary>
/// The share consumer of librdkafka, for which Confluent.Kafka has no class yet. Each poll acknowledges what the one before gave: all of it if
/// <c>share.acknowledgement.mode</c> is implicit, as it is by default, or what <see cref="NativeSharedRecord.Acknowledge"/> said. One thread at a time.
/// </summary>
public sealed unsafe partial class NativeShareConsumer : IDisposable
{
    private const int NoConsumerClose = 8;
    private readonly IntPtr _client;

    /// <summary>Joins the group that <paramref name="settings"/> name.</summary>
    /// <exception cref="InvalidOperationException">librdkafka refuses; its text says why.</exception>
    public NativeShareConsumer(IEnumerable<KeyValuePair<string, string>> settings, string topic)
    {
        var text = stackalloc byte[NativeMethods.TextBytes];
        _client = rd_kafka_share_consumer_new(NativeHandle.Configure(settings), text, NativeMethods.TextBytes);
        if (_client == IntPtr.Zero)
        {
            throw new InvalidOperationException(Marshal.PtrToStringUTF8((IntPtr)text));
        }

        var topics = NativeMethods.rd_kafka_topic_partition_list_new(1);
        _ = NativeMethods.rd_kafka_topic_partition_list_add(topics, topic, NativeMethods.Unassigned);
        var error = rd_kafka_share_subscribe(_client, topics);
        NativeMethods.rd_kafka_topic_partition_list_destroy(topics);
        if (error != 0)
        {
            throw new InvalidOperationException(NativeMethods.ErrorText(error));
        }
    }

    /// <summary>Acknowledges the last records and hands over the next, as soon as there are any.</summary>
    /// <returns>The text of an error when the client reported one.</returns>
    public string? Poll(int timeoutMs, SharedRecordHandler handler)
    {
        var problem = NativeMethods.TakeError(rd_kafka_share_poll(_client, timeoutMs, out var batch));
        if (batch == IntPtr.Zero)
        {
            return problem;
        }

        try
        {
            var count = rd_kafka_messages_count(batch);
            for (nuint i = 0; i < count; i++)
            {
                var message = rd_kafka_messages_get(batch, i);
                if (message->Error == 0)
                {
                    handler(new NativeSharedRecord(_client, message));
                }
                else
                {
                    problem = NativeMethods.ErrorText(message->Error);
                }
            }

            return problem;
        }
        finally
        {
            rd_kafka_messages_destroy(batch);
        }
    }

    /// <summary>Ends as a process does that is killed: the broker hears nothing, but the connection is gone.</summary>
    public void Abandon() => _ = NativeMethods.TakeError(rd_kafka_share_destroy_flags(_client, NoConsumerClose));

    public void Dispose()
    {
        _ = NativeMethods.TakeError(rd_kafka_share_consumer_close(_client));
        _ = NativeMethods.TakeError(rd_kafka_share_destroy(_client));
    }

    [LibraryImport("librdkafka")]
    private static partial IntPtr rd_kafka_share_consumer_new(IntPtr configuration, byte* errorText, nuint errorTextBytes);

    [LibraryImport("librdkafka")]
    private static partial int rd_kafka_share_subscribe(IntPtr consumer, IntPtr topics);

    [LibraryImport("librdkafka")]
    private static partial IntPtr rd_kafka_share_poll(IntPtr consumer, int timeoutMs, out IntPtr messages);

    [LibraryImport("librdkafka")]
    private static partial nuint rd_kafka_messages_count(IntPtr messages);

    [LibraryImport("librdkafka")]
    private static partial NativeMethods.Message* rd_kafka_messages_get(IntPtr messages, nuint index);

    [LibraryImport("librdkafka")]
    private static partial void rd_kafka_messages_destroy(IntPtr messages);

    [LibraryImport("librdkafka")]
    private static partial IntPtr rd_kafka_share_consumer_close(IntPtr consumer);

    [LibraryImport("librdkafka")]
    private static partial IntPtr rd_kafka_share_destroy(IntPtr consumer);

    [LibraryImport("librdkafka")]
    private static partial IntPtr rd_kafka_share_destroy_flags(IntPtr consumer, int flags);
}
