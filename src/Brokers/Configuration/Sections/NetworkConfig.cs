using Compat.Text.Settings;
using static Compat.Text.Settings.ConfigRule;
using static Compat.Text.Settings.ConfigTime;

#pragma warning disable CS1591 // A setting has its description in its declaration.

namespace Compat.Brokers.Configuration;

/// <summary>The settings of sockets, fetches and client quotas.</summary>
public sealed class NetworkConfig(SettingReader read)
{
    public int SendBufferBytes { get; } = read.Int("socket.send.buffer.bytes", 102_400, null,
        "Socket send buffer size in bytes; -1 lets the operating system choose.");

    public int ReceiveBufferBytes { get; } = read.Int("socket.receive.buffer.bytes", 102_400, null,
        "Socket receive buffer size in bytes; -1 lets the operating system choose.");

    public int ListenBacklog { get; } = read.Int("socket.listen.backlog.size", 50, AtLeast(1),
        "Maximum number of connections waiting to be accepted. The broker uses at least 4096.");

    public int FetchSessionSlots { get; } = read.Int("max.incremental.fetch.session.cache.slots", 1000, AtLeast(0),
        "Maximum number of incremental fetch sessions (KIP-227).");

    public int FetchMaxBytes { get; } = read.Int("fetch.max.bytes", 57_671_680, AtLeast(1024),
        "Maximum size in bytes of a fetch response, even if the client requests more.");

    public int MaxPartitionsPerDescription { get; } = read.Int("max.request.partition.size.limit", 2000, AtLeast(1),
        "Maximum number of partitions in a DescribeTopicPartitions response.");

    public bool ServesLegacyRequests { get; } = read.Bool("legacy.requests.enable", true,
        "Whether the request versions and topic settings that Kafka 4 removed are accepted, with a warning. The value false refuses them, as Kafka 4 does.");

    public int QuotaSamples { get; } = read.Int("quota.window.num", 11, AtLeast(1),
        "Number of samples kept for client quotas.");

    public TimeSpan QuotaSample { get; } = Milliseconds(1_000L * read.Int("quota.window.size.seconds", 1, AtLeast(1),
        "Length in seconds of a client quota sample."));

    /// <summary>The time over which unused quota for topic changes accumulates.</summary>
    public TimeSpan ChangeQuotaWindow { get; } = Milliseconds(1_000L
        * read.Int("controller.quota.window.num", 11, AtLeast(1), "Number of samples over which unused quota for topic changes accumulates.")
        * read.Int("controller.quota.window.size.seconds", 1, AtLeast(1), "Length in seconds of a quota sample for topic changes."));
}
