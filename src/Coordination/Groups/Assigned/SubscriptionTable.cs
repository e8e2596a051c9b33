using System.Collections.Immutable;

namespace Compat.Coordination.Groups.Assigned;

/// <summary>The topics that a member reads.</summary>
/// <param name="Names">The topic names, sorted and distinct.</param>
/// <param name="Pattern">The regular expression; null when there is none.</param>
internal sealed record Subscription(ImmutableArray<string> Names, string? Pattern)
{
    /// <summary>No topics.</summary>
    public static Subscription None { get; } = new([], null);

    public bool Equals(Subscription? other) => other is not null && Pattern == other.Pattern && Names.SequenceEqual(other.Names);

    public override int GetHashCode() => Names.Aggregate(HashCode.Combine(Pattern), HashCode.Combine);
}

/// <summary>The distinct subscriptions of a group. A thousand members that read the same topics share one object.</summary>
internal sealed class SubscriptionTable
{
    private readonly Dictionary<Subscription, (Subscription Shared, int Members)> _subscriptions = [];

    /// <summary>The subscriptions, each once.</summary>
    public IEnumerable<Subscription> Distinct => _subscriptions.Keys;

    /// <summary>Counts a member, and returns the shared object for its subscription.</summary>
    public Subscription Add(IEnumerable<string> names, string? pattern)
    {
        var subscription = new Subscription([.. names.Distinct().Order(StringComparer.Ordinal)], pattern is "" ? null : pattern);
        return Count(subscription, 1);
    }

    /// <summary>Stops counting a member.</summary>
    public void Remove(Subscription subscription) => Count(subscription, -1);

    private Subscription Count(Subscription subscription, int change)
    {
        if (subscription == Subscription.None)
        {
            return Subscription.None;
        }

        (Subscription shared, int members) = _subscriptions.GetValueOrDefault(subscription, (subscription, 0));
        _subscriptions[shared] = (shared, members + change);
        if (members + change <= 0)
        {
            _subscriptions.Remove(shared);
        }

        return shared;
    }
}
