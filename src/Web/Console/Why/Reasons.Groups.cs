using Compat.Brokers.Clients;
using Compat.Coordination.Groups.Share;
using Compat.Coordination.Shares.Delivery;
using Compat.Web.Console.Api;
using Compat.Web.Console.Groups;
using Compat.Web.Console.Problems;
using Compat.Wire;

namespace Compat.Web.Console.Why;

/// <summary>This part has the reasons that lie in a group.</summary>
internal static partial class Reasons
{
    private const string MoveBack = "To read it, stop the group's consumers and move its offsets back.";
    private const string CheckName = "Check the topic's name in the consumer.";

    private static Reason FindInGroup(RecordFacts record, GroupFacts facts, GroupPartition? partition, Member? holder, long nowMs)
    {
        if (facts.Detail is not { } group)
        {
            return facts.Unavailable is { } problem ? new("unavailable", problem)
                : new("no-group", "No group has this id.") { Remedy = "Check the consumer's group.id. A consumer that assigns its own partitions has a group only after its first commit." };
        }

        Reason reason = facts.Share is { } share
            ? FindInShareGroup(record, group, partition, holder, share, facts, nowMs)
            : FindInHistory(record, facts.Findings) ?? FindInConsumerGroup(record, group, partition, holder, nowMs);
        return reason with { Link = Problem.LinkTo("groups", group.Id) };
    }

    private static Reason? FindInHistory(RecordFacts record, GroupFindings? findings)
    {
        var partition = new TopicPartition(record.Topic, record.Partition);
        if (findings?.CrashLoops.Find(each => each.Partition == partition && each.Offset <= record.Offset) is not { } loop)
        {
            return findings is null ? null : FindStalledPartition(partition, record.Offset, findings);
        }

        bool isBehind = loop.Offset < record.Offset;
        string stuckAt = isBehind ? $"offset {loop.Offset} in front of it" : "it";
        return new("crash-loop", $"The group does not get past {stuckAt}: {findings.DescribeAttempts(loop)} without committing it.")
        {
            Remedy = $"{GroupFindings.ExplainCause(loop)} Read the consumer's log. Fix the consumer, or skip the record on the group's page.",
            BehindOffset = isBehind ? loop.Offset : -1,
        };
    }

    private static Reason? FindStalledPartition(TopicPartition partition, long offset, GroupFindings findings)
    {
        if (!findings.StalledPartitions.TryGetValue(partition, out Stall? stall) || stall.Offset > offset)
        {
            return null;
        }

        (string message, string remedy) = findings.Explain(stall);
        return new("stalled", message) { Remedy = remedy, Member = stall.Member, BehindOffset = stall.Offset < offset ? stall.Offset : -1 };
    }

    private static Reason FindInConsumerGroup(RecordFacts record, GroupDetail group, GroupPartition? partition, Member? holder, long nowMs)
    {
        long committed = partition?.Offset ?? -1;
        if (committed > record.Offset)
        {
            long commitMs = partition!.Stored!.CommitMs;
            string age = commitMs < 0 ? "" : $", {Words.Duration(nowMs - commitMs)} ago";
            return new("passed", $"The group has passed it: it committed offset {committed}{age}. It has either read the record or started after it.")
            {
                Remedy = MoveBack,
            };
        }

        if (holder is { Status: MemberStatus.Stalled } && committed >= 0)
        {
            return new("stalled", $"{holder.Name} holds the partition, and the group's offset is {committed}. {holder.Note}")
            {
                Remedy = "Take a thread dump of the application, or restart it.",
                Member = holder,
            };
        }

        PositionReport? fetched = holder is { IsLost: false } ? holder.Activity?.Positions.GetValueOrDefault(MemberActivity.KeyOf(record.Topic, record.Partition)) : null;
        if (fetched?.Offset > record.Offset && fetched.FirstOffset <= record.Offset)
        {
            string next = committed >= record.StartOffset
                ? "The next holder gets it again unless this one commits."
                : "Without a valid offset, the next holder starts where auto.offset.reset says, by default after this record.";
            return new("fetched", $"{holder!.Name} has fetched it and has not committed it. {(committed < 0 ? "The group has no offset here yet" : $"The group's offset is {committed}")}.")
            {
                Remedy = $"The record is in the client's buffer or in its application. {next}",
                Member = holder,
            };
        }

        // The client has reconnected after it fetched the record, or has sought beyond it. The broker cannot tell which.
        if (fetched?.FirstOffset > record.Offset && committed >= record.StartOffset)
        {
            return new("fetched", $"{holder!.Name} is beyond it, at offset {fetched.Offset}, and has not committed that. The group's offset is {committed}.") { Member = holder };
        }

        if (fetched?.FirstOffset > record.Offset)
        {
            return new("no-offset", $"The group has no {(committed < 0 ? "committed" : "valid")} offset here, and {holder!.Name} started after the record, at offset {fetched.FirstOffset}.")
            {
                Remedy = $"A new group reads old records only with auto.offset.reset=earliest. {MoveBack}",
                Setting = "auto.offset.reset",
                Member = holder,
            };
        }

        if (FindWithoutReader(record, group, holder, nowMs) is { } unread && (unread.Code != "no-holder" || committed >= record.StartOffset))
        {
            return unread;
        }

        long position = Math.Max(committed, fetched?.Offset ?? -1);
        string lacking = committed < 0 ? "committed" : "valid";
        return position < record.StartOffset || holder is null
            ? new("no-offset", $"The group has no {lacking} offset in partition {record.Partition}. A consumer starts where auto.offset.reset says, by default behind this record.")
            {
                Remedy = "Set auto.offset.reset=earliest, or move the group's offsets to the start.",
                Setting = "auto.offset.reset",
                Member = holder,
            }
            : NotReached(record, holder, position);
    }

    private static Reason FindInShareGroup(RecordFacts record, GroupDetail group, GroupPartition? partition, Member? holder, ShareGroupConfig config, GroupFacts facts, long nowMs)
    {
        if (facts.Delivery is not { } delivery)
        {
            return new("unavailable", "The share coordinator did not answer.");
        }

        string count = facts.ShowsSettings ? $"delivery {delivery.Count} of {config.Delivery.DeliveryCount}" : $"delivery {delivery.Count}";
        string reset = facts.ShowsSettings ? $"share.auto.offset.reset={config.OffsetReset}" : "share.auto.offset.reset";
        string records = facts.ShowsSettings ? $"{config.Delivery.Records} records" : "records";
        string topic = facts.ShowsDeadLetterTopic ? config.DeadLetterTopic : "a topic that you may not see";
        string deadLetter = config.DeadLetterTopic is "" ? "The group has no dead-letter topic."
            : delivery.AwaitsDeadLetter ? $"Its dead letter is not yet written to {topic}."
            : $"The group's dead letters are in {topic}.";
        Member? worker = group.Members.Find(member => member.Report.Id == delivery.MemberId);
        return delivery.Outcome switch
        {
            DeliveryOutcome.Locked => new("locked", $"It is with {worker?.Name ?? $"member {delivery.MemberId}"} for {Words.Duration(delivery.LeftMs)} more, in {count}.")
            {
                Remedy = "Other members get it when this one releases it, or when its lock ends.",
                UntilMs = nowMs + delivery.LeftMs,
                Setting = "share.record.lock.duration.ms",
                Member = worker,
            },
            DeliveryOutcome.Accepted => new("accepted", "A member has accepted it."),
            DeliveryOutcome.Rejected => new("rejected", $"A member rejected it in {count}. {deadLetter}"),
            DeliveryOutcome.GivenUp => new("given-up", $"The group gave it up after {delivery.Count} deliveries that no member accepted. {deadLetter}") { Setting = "share.delivery.count.limit" },
            DeliveryOutcome.Finished => new("finished", "The group is done with it: it was accepted, rejected, given up or skipped. The broker no longer knows which.") { Remedy = MoveBack },
            DeliveryOutcome.Skipped => new("skipped", $"The group started after it, at offset {delivery.StartOffset}.") { Remedy = MoveBack, Setting = "share.auto.offset.reset" },
            DeliveryOutcome.Released when delivery.LeftMs > 0 => new("released", $"It was released after {count}, and its next delivery is in {Words.Duration(delivery.LeftMs)}.")
            {
                UntilMs = nowMs + delivery.LeftMs,
                Setting = "share.release.backoff.ms",
            },
            DeliveryOutcome.Released => new("released", $"It was released after {count}, and goes to the next member that fetches.{(holder is null ? " No member holds the partition." : "")}"),
            DeliveryOutcome.NotStarted when config.OffsetReset != "earliest" && (group.Members.Count == 0 || partition is not null) =>
                new("no-offset", $"The group has not read partition {record.Partition} yet. It starts where {reset} says.")
                {
                    Remedy = "Set the group's share.auto.offset.reset to earliest, or move its offsets to the start.",
                    Setting = "share.auto.offset.reset",
                },
            _ when FindWithoutReader(record, group, holder, nowMs) is { } unread => unread,
            DeliveryOutcome.Blocked => new("lock-limit", $"The group has its limit of {records} in flight, and offset {delivery.StartOffset} is the first that is not finished.")
            {
                BehindOffset = delivery.StartOffset,
                Setting = "share.partition.max.record.locks",
            },
            _ => NotReached(record, holder!, Math.Max(delivery.StartOffset, record.StartOffset)),
        };
    }

    /// <summary>Why no member reads the partition now; null if one does.</summary>
    private static Reason? FindWithoutReader(RecordFacts record, GroupDetail group, Member? holder, long nowMs)
    {
        bool isSubscribed = holder is not null || group.Subscribed.Contains(record.Topic);
        if (!isSubscribed && group.Members.Count > 0)
        {
            // librdkafka leaves a topic out of its subscription until its metadata has that topic.
            return new("not-subscribed", $"No member has told the group that it subscribes to {record.Topic}.")
            {
                Remedy = $"{CheckName} A consumer that is older than the topic may find it only at its next metadata refresh. "
                    + "That takes up to 5 minutes by default (topic.metadata.refresh.interval.ms in librdkafka, "
                    + "metadata.max.age.ms in Java). Restart the consumer to refresh it now.",
            };
        }

        if (!isSubscribed && !group.Reads(record.Topic) && group.Report.Offsets.Count > 0)
        {
            return new("not-subscribed", $"The group has no members, and has read only other topics than {record.Topic}.")
            {
                Remedy = CheckName,
            };
        }

        if (holder is { IsLost: true })
        {
            string left = Words.Duration(holder.BlockedUntilMs - nowMs);
            return new("holder-lost", $"{holder.Name} holds partition {record.Partition} and blocks it for {left} more. {holder.Note}")
            {
                UntilMs = holder.BlockedUntilMs,
                Setting = "session.timeout.ms",
                Member = holder,
            };
        }

        if (holder is null or { Status: MemberStatus.Rebalancing } && group.Rebalance is { } rebalance)
        {
            return new("rebalancing", rebalance) { UntilMs = group.RebalanceEndsMs };
        }

        if (holder is not null)
        {
            return null;
        }

        if (group.Members.Count > 0)
        {
            return new("no-holder", $"No member holds partition {record.Partition}.")
            {
                Remedy = "Consumers find new partitions when they refresh their metadata.",
            };
        }

        return new("no-holder", $"Nobody holds partition {record.Partition}, because the group has no members.")
        {
            Remedy = "Start a consumer. One that assigns its own partitions is not a member.",
        };
    }

    private static Reason NotReached(RecordFacts record, Member holder, long position) => new(
        "not-reached",
        $"{(position >= record.Offset ? "It is the group's next record" : $"The group has not reached it: it is at offset {position}, {Wording.Count(record.Offset - position, "offset")} earlier")}. "
        + $"{holder.Name} holds the partition. {holder.Note}")
    { Member = holder };
}
