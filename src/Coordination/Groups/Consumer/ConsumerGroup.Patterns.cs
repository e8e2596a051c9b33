using Compat.Coordination.Groups.Records;
using Compat.Coordination.Runtime;
using Compat.Replication.Metadata;
using LoggedPattern = Compat.Coordination.Groups.Records.GroupRecord<Compat.Wire.Messages.ConsumerGroupRegularExpressionKey, Compat.Wire.Messages.ConsumerGroupRegularExpressionValue>;

namespace Compat.Coordination.Groups.Consumer;

/// <summary>Topics that members read by a regular expression. The broker finds them, at the first heartbeat after they were created.</summary>
internal sealed partial class ConsumerGroup
{
    private readonly Dictionary<string, HashSet<string>> _patterns = [];

    // The lists that were last compared with these. They stay the same objects as long as no topic comes or goes.
    private readonly Dictionary<string, IReadOnlyCollection<string>> _followed = [];

    // Whether there are access rules, as far as members with a pattern have shown.
    private bool _hasSights;
    private bool _isSightNew;

    // True while the search for a pattern's topics is running. Each heartbeat then asks for the result.
    private bool _isSearching;

    /// <summary>Finds the topics of all patterns and logs what has changed.</summary>
    private void FollowPatterns(Turn turn)
    {
        string[] patterns = [.. _subscriptions.Distinct.Select(subscription => subscription.Pattern).OfType<string>().Distinct()];
        Environment.Patterns.Track(GroupId, patterns);
        _isSearching = false;
        foreach (string pattern in patterns)
        {
            IReadOnlyCollection<string> topics = Environment.Patterns.TopicsOf(pattern, Image.Topics, out bool isComplete);
            if (!isComplete)
            {
                // The log may name topics that this broker has not matched yet, and members keep these.
                _isSearching = true;
                topics = [.. topics.Union(_patterns.GetValueOrDefault(pattern) ?? []).Order(StringComparer.Ordinal)];
            }

            if (_hasSights)
            {
                TopicSight[] sights = [.. Members.Where(member => member.Subscription.Pattern == pattern).Select(member => member.Sight).OfType<TopicSight>().DistinctBy(sight => sight.User)];
                if (sights.Length == 0)
                {
                    // Whoever led the group before knew what its members may see.
                    continue;
                }

                // Partitions go to any of them, so all have to be allowed to see the topic.
                topics = [.. topics.Where(topic => Array.TrueForAll(sights, sight => sight.Sees(topic)))];
            }
            else if (_followed.TryGetValue(pattern, out IReadOnlyCollection<string>? followed) && ReferenceEquals(followed, topics))
            {
                continue;
            }

            _followed[pattern] = topics;
            if (_patterns.TryGetValue(pattern, out HashSet<string>? known) && known.SetEquals(topics))
            {
                continue;
            }

            if (!turn.TryAppend(PatternRecord(pattern, new()
            {
                Topics = [.. topics],
                Version = Image.Provenance.LastContainedOffset,
                Timestamp = turn.NowMs,
            })))
            {
                ConsumerGroupLog.PatternTooWide(Environment.Logger, GroupId, pattern, topics.Count, turn.MaxRecordBytes);
            }
        }
    }

    /// <summary>Notes what a member may see. With access rules nothing is found for members that were not heard of.</summary>
    private void NoteSight(ConsumerMember member, TopicSight? sight)
    {
        if (sight is not null && member.Subscription.Pattern is not null)
        {
            _isSightNew |= member.Sight?.User != sight.User;
            _hasSights = true;
        }

        member.Sight = sight;
    }

    /// <summary>Whether members with a pattern may see other topics than when it was last followed.</summary>
    private bool HaveSightsChanged(MetadataImage image)
    {
        bool haveChanged = _hasSights && (_isSightNew || !ReferenceEquals(_image?.AccessRules, image.AccessRules));
        _isSightNew = false;
        return haveChanged;
    }

    /// <summary>Deletes the patterns that no member has any more.</summary>
    private void ForgetPatterns(Turn turn)
    {
        if (_patterns.Count == 0)
        {
            return;
        }

        HashSet<string?> used = [.. _subscriptions.Distinct.Select(subscription => subscription.Pattern)];
        foreach (string pattern in _patterns.Keys.Where(pattern => !used.Contains(pattern)).ToArray())
        {
            turn.Append(PatternRecord(pattern, null));
        }
    }

    private LoggedPattern PatternRecord(string pattern, Wire.Messages.ConsumerGroupRegularExpressionValue? value) =>
        new(GroupRecordKind.ConsumerGroupRegularExpression, GroupId, new() { GroupId = GroupId, RegularExpression = pattern }, value);

    private void ApplyPattern(string pattern, List<string>? topics)
    {
        if (topics is null)
        {
            _patterns.Remove(pattern);
            _followed.Remove(pattern);
        }
        else
        {
            _patterns[pattern] = [.. topics];
        }
    }
}
