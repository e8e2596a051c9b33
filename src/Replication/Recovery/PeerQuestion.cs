using Compat.Client.Peers;
using Compat.Log;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using ReplicaLog = Compat.Wire.Messages.DescribeReplicasResponse.ReplicaLog;

namespace Compat.Replication.Recovery;

/// <summary>A local replica's question about the log of another replica, and its answer.</summary>
/// <param name="partition">The local replica.</param>
/// <param name="state">Its partition at the time of the question.</param>
/// <param name="brokerId">The other replica.</param>
/// <param name="verify">Whether that replica reads its whole log.</param>
internal sealed class PeerQuestion(Partition partition, PartitionRegistration state, int brokerId, bool verify)
{
    public Partition Partition => partition;

    public PartitionRegistration State => state;

    public int BrokerId => brokerId;

    /// <summary>The other log; null without an answer.</summary>
    public ReplicaLog? Answer { get; private set; }

    /// <summary>Whether the broker does not know the request, as Apache Kafka and releases up to 0.9.0.</summary>
    public bool IsUnsupported { get; private set; }

    private bool Verify => verify;

    /// <summary>Sends questions to their brokers, and stores the answers in them.</summary>
    public static Task AskAsync(IEnumerable<PeerQuestion> questions, ReplicaSurvey.Send send, CancellationToken cancellation) => Task.WhenAll(
        from question in questions
        group question by (question.BrokerId, question.Verify) into alike
        from chunk in alike.Chunk(ReplicaReporter.MaxPerRequest)
        select SendAsync(chunk, send, cancellation));

    /// <summary>Whether the other log was verified, but has a gap in which the local log has records. It may have copied another replica's hole.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public bool LacksLocalRecords() => Answer?.Gaps.Exists(gap => partition.Log.HasBatchIn(gap.FromOffset, gap.ToOffset)) == true;

    private static async Task SendAsync(PeerQuestion[] questions, ReplicaSurvey.Send send, CancellationToken cancellation)
    {
        var request = new DescribeReplicasRequest { Verify = questions[0].Verify };
        request.Partitions.AddRange(
            questions.Select(each => new DescribeReplicasRequest.ReplicaId { Topic = each.Partition.TopicId, Partition = each.Partition.TopicPartition.Partition }));
        using PeerResult<DescribeReplicasResponse> result = await send(questions[0].BrokerId, request, cancellation).ConfigureAwait(false);
        List<ReplicaLog> logs = result.IsAnswered ? result.Response.Replicas : [];
        foreach ((int index, PeerQuestion question) in questions.Index())
        {
            question.IsUnsupported = result.Failure == PeerFailure.UnsupportedVersion;
            question.Answer = logs.ElementAtOrDefault(index) is { ErrorCode: ErrorCode.None } log ? log : null;
        }
    }
}
