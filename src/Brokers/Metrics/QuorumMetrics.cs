using Compat.Brokers.Views;
using Compat.Client.Peers;
using Compat.Replication.Metadata;
using Compat.Replication.Quorum;

namespace Compat.Brokers.Metrics;

/// <summary>kafka_server_raftmetrics_* and kafka_server_raftchannelmetrics_*: the metadata quorum as this node sees it.</summary>
internal sealed class QuorumMetrics(KRaftQuorum quorum, MetadataEvents events, PeerTraffic traffic, TimeProvider time)
{
    private const string Prefix = "kafka_server_raftmetrics_";
    private const string ChannelPrefix = "kafka_server_raftchannelmetrics_";

    private readonly RecentRate _appendRate = new(time);
    private readonly RecentRate _fetchRate = new(time);
    private readonly RecentRate _commitRate = new(time, events.Commits);
    private readonly RecentRate _commitMsRate = new(time, events.CommitMs);
    private readonly Lock _lock = new();
    private long _endOffset = quorum.Standing.LogEndOffset;
    private long _appended;
    private long _fetched;

    public void Write(MetricWriter writer, ClusterState cluster)
    {
        LeaderAndEpoch leader = quorum.Leader;
        QuorumStanding standing = quorum.Standing;
        writer.Gauge(Prefix + "current_leader", "Node that leads the metadata quorum, -1 if none does.").Sample(leader.LeaderId);
        writer.Gauge(Prefix + "current_epoch", "Epoch of the metadata quorum.").Sample(leader.Epoch);
        writer.Gauge(Prefix + "current_vote", "Node that this one has voted for in the epoch, -1 if none.").Sample(standing.VotedFor);
        writer.Gauge(Prefix + "current_state", "1 for the state this node is in.").Sample("current_state", standing.State, 1);
        writer.Gauge(Prefix + "high_watermark", "Offset below which the metadata log is committed.").Sample(quorum.HighWatermark);
        writer.Gauge(Prefix + "log_end_offset", "Offset after the last record of this node's metadata log.").Sample(standing.LogEndOffset);
        WriteRates(writer, standing);
        writer.Counter(ChannelPrefix + "request_total", "Requests to other nodes of the metadata quorum.").Sample(traffic.Requests);
        writer.Counter(ChannelPrefix + "response_total", "Answers from other nodes of the metadata quorum.").Sample(traffic.Answers);
        writer.Counter(ChannelPrefix + "outgoing_byte_total", "Bytes of requests to other nodes of the metadata quorum.").Sample(traffic.BytesSent);
        writer.Counter(ChannelPrefix + "incoming_byte_total", "Bytes of answers from other nodes of the metadata quorum.").Sample(traffic.BytesReceived);
        writer.Gauge("kafka_server_broker_metadata_metrics_last_applied_record_offset", "Last offset of the metadata log that this node has followed.")
            .Sample(cluster.MetadataOffset);
    }

    private void WriteRates(MetricWriter writer, QuorumStanding standing)
    {
        (long appended, long fetched) = Grow(standing);
        writer.Gauge(Prefix + "append_records_rate", "Records a second that this node has appended to the metadata log as its leader, in the last minute.")
            .Sample(_appendRate.PerSecond(appended));
        writer.Gauge(Prefix + "fetch_records_rate", "Records a second that this node has fetched from the leader of the metadata log, in the last minute.")
            .Sample(_fetchRate.PerSecond(fetched));
        double commits = _commitRate.PerSecond(events.Commits);
        double commitMs = _commitMsRate.PerSecond(events.CommitMs);
        writer.Gauge(Prefix + "commit_latency_avg", "Milliseconds from the append of metadata records by this node until they were applied, in the last minute.")
            .Sample(commits > 0 ? commitMs / commits : 0);
    }

    /// <summary>Counts the log's growth since the last scrape as appended on a leader, and as fetched on other nodes.</summary>
    private (long Appended, long Fetched) Grow(QuorumStanding standing)
    {
        lock (_lock)
        {
            long grown = Math.Max(0, standing.LogEndOffset - _endOffset);
            _endOffset = standing.LogEndOffset;
            if (standing.State == "leader")
            {
                _appended += grown;
            }
            else
            {
                _fetched += grown;
            }

            return (_appended, _fetched);
        }
    }
}
