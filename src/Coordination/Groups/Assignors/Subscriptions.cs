using Compat.Coordination.Runtime;
using Compat.Wire;

namespace Compat.Coordination.Groups.Assignors;

/// <summary>The members' subscriptions. A topic collection that several members share is examined once.</summary>
internal sealed class Subscriptions
{
    private readonly HashSet<Uuid>[] _topicsOfMember;
    private readonly Dictionary<Uuid, List<int>> _subscribers = [];
    private readonly int[] _all;

    /// <summary>Indexes the subscriptions by the members' positions.</summary>
    public Subscriptions(MemberSpec[] members)
    {
        var distinct = new Dictionary<IReadOnlyCollection<Uuid>, HashSet<Uuid>>(ReferenceEqualityComparer.Instance);
        _topicsOfMember = new HashSet<Uuid>[members.Length];
        for (int member = 0; member < members.Length; member++)
        {
            IReadOnlyCollection<Uuid> topics = members[member].SubscribedTopicIds;
            if (!distinct.TryGetValue(topics, out HashSet<Uuid>? set))
            {
                set = distinct.Values.FirstOrDefault(known => known.Count == topics.Count && known.SetEquals(topics)) ?? [.. topics];
                distinct.Add(topics, set);
            }

            _topicsOfMember[member] = set;
        }

        _all = [.. Enumerable.Range(0, members.Length)];
        AreEqual = distinct.Values.Distinct().Count() <= 1;
        TopicIds = [.. distinct.Values.Distinct().SelectMany(topics => topics).Distinct().Order()];
        for (int member = 0; member < members.Length && !AreEqual; member++)
        {
            foreach (Uuid topic in _topicsOfMember[member])
            {
                _subscribers.GetOrAdd(topic).Add(member);
            }
        }
    }

    /// <summary>Whether all members read the same topics.</summary>
    public bool AreEqual { get; }

    /// <summary>All subscribed topics, in order.</summary>
    public Uuid[] TopicIds { get; }

    /// <summary>The members that read the topic, in ascending order.</summary>
    public int[] SubscribersOf(Uuid topicId) => AreEqual ? _all : [.. _subscribers[topicId]];

    /// <summary>Whether the member reads the topic.</summary>
    public bool Contains(int member, Uuid topicId) => _topicsOfMember[member].Contains(topicId);
}
