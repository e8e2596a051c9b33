using Compat.Client.Cluster;
using Compat.Replication.Metadata;
using Compat.Web.Console.Api;
using Compat.Wire;

namespace Compat.Web.Console.Problems;

/// <summary>Limits the Kafka requests of a polled route, so that a broker that hangs makes a part missing and does not stop the page.</summary>
internal sealed class PollDeadline(ConsoleCall call) : IDisposable
{
    private const int Seconds = 2;

    private readonly CancellationTokenSource _source = new(TimeSpan.FromSeconds(Seconds), call.Host.Time);

    public CancellationToken Token => _source.Token;

    /// <summary>Whether a request for a partition can be answered. The client would otherwise retry until the deadline.</summary>
    public static bool HasLeader(MetadataImage image, TopicPartition partition) =>
        image.Topics.Partition(partition) is { Leader: not PartitionRegistration.NoLeader };

    /// <summary>The reason of a failed or late request, as the end of a sentence; null for any other exception.</summary>
    public string? Explain(Exception failure) =>
        failure is KafkaException ? $"{failure.Message.TrimEnd('.')}."
        : failure is OperationCanceledException && _source.IsCancellationRequested ? $"there was no answer within {Seconds} s."
        : null;

    public void Dispose() => _source.Dispose();
}
