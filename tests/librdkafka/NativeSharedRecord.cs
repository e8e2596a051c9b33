using System.Runtime.InteropServices;

namespace Compat.Load.Librdkafka;

/// <summary>A record that a worker of a share group has; valid until its handler returns.</summary>
public readonly unsafe ref partial struct NativeSharedRecord(IntPtr consumer, NativeMethods.Message* message)
{
    public int Partition => message->Partition;

    public long Offset => message->Offset;

    public ReadOnlySpan<byte> Value => new(message->Payload, (int)message->Length);

    /// <summary>The number of this delivery, from 1.</summary>
    public int Delivery => rd_kafka_message_delivery_count(message);

    /// <summary>Says what became of it. The next poll tells the broker.</summary>
    /// <returns>librdkafka's error code; 0 if it took note.</returns>
    public int Acknowledge(ShareAnswer answer) => rd_kafka_share_acknowledge_type(consumer, message, answer);

    [LibraryImport("librdkafka")]
    private static partial short rd_kafka_message_delivery_count(NativeMethods.Message* message);

    [LibraryImport("librdkafka")]
    private static partial int rd_kafka_share_acknowledge_type(IntPtr consumer, NativeMethods.Message* message, ShareAnswer type);
}
