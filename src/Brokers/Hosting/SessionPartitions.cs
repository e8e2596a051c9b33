using Compat.Brokers.Fetching;
using Compat.Brokers.Sharing;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Hosting;

/// <summary>Finds the partitions that a fetch reads through its session, without naming them (KIP-227, KIP-932).</summary>
/// <param name="fetches">The sessions of consumers.</param>
/// <param name="shares">The sessions of members of share groups.</param>
/// <param name="topicOf">The name of a topic id, or null.</param>
internal sealed class SessionPartitions(FetchSessionCache fetches, ShareSessions shares, Func<Uuid, string?> topicOf)
{
    /// <summary>The partitions of a request's session. A deleted topic has an empty name, which no fault matches.</summary>
    public IEnumerable<TopicPartition> Of(object request)
    {
        if (request is FetchRequest { SessionEpoch: > FetchEpoch.Initial } fetch && fetches.Find(fetch.SessionId) is { } session)
        {
            lock (session)
            {
                return [.. session.Targets.Select(target => target.Key)
                    .Select(key => new TopicPartition(key.Topic.Length > 0 ? key.Topic : topicOf(key.TopicId) ?? "", key.Partition))];
            }
        }

        if (request is ShareFetchRequest { ShareSessionEpoch: > ShareSessions.InitialEpoch, GroupId: { } group, MemberId: { } member }
            && shares.Find(group, member) is { } shared)
        {
            lock (shared)
            {
                return [.. shared.Targets().Select(target => new TopicPartition(topicOf(target.TopicId) ?? "", target.Partition))];
            }
        }

        return [];
    }
}
