using System.Collections.Immutable;
using Compat.Wire;
using Compat.Wire.Messages;
using RulesByPrincipal = System.Collections.Immutable.ImmutableSortedDictionary<string, Compat.Wire.Messages.AccessControlEntryRecord[]>;

namespace Compat.Replication.Metadata;

/// <summary>The cluster's access rules, indexed by resource and by principal.</summary>
public sealed class AccessRulesImage
{
    /// <summary>The name of a rule for all resources of its type.</summary>
    public const string Everything = "*";

    private readonly PersistentMap<Place, RulesByPrincipal> _byPlace;
    private readonly PersistentMap<string, ImmutableSortedDictionary<string, AccessControlEntryRecord>> _byPrincipal;

    // The longest prefix of any rule. It bounds the lookups, because group and transactional ids may have any length.
    private readonly int _longestPrefix;

    private AccessRulesImage(
        PersistentMap<Uuid, AccessControlEntryRecord> byId,
        PersistentMap<Place, RulesByPrincipal> byPlace,
        PersistentMap<string, ImmutableSortedDictionary<string, AccessControlEntryRecord>> byPrincipal,
        int longestPrefix)
    {
        ById = byId;
        _byPlace = byPlace;
        _byPrincipal = byPrincipal;
        _longestPrefix = longestPrefix;
    }

    /// <summary>No rules.</summary>
    public static AccessRulesImage Empty { get; } = new(
        PersistentMap<Uuid, AccessControlEntryRecord>.Empty,
        PersistentMap<Place, RulesByPrincipal>.Empty,
        PersistentMap<string, ImmutableSortedDictionary<string, AccessControlEntryRecord>>.Empty,
        longestPrefix: 0);

    /// <summary>All rules by their ids.</summary>
    public PersistentMap<Uuid, AccessControlEntryRecord> ById { get; }

    /// <summary>The rules that apply to a resource. With a principal, only those that name exactly it.</summary>
    public IEnumerable<AccessControlEntryRecord> For(AclResourceType type, string name, string? principal = null) =>
        PlacesOf(type, name).SelectMany(place => At(place, principal));

    /// <summary>The rules that name exactly this principal.</summary>
    public IEnumerable<AccessControlEntryRecord> OfPrincipal(string principal) => RulesOf(principal).Values;

    /// <summary>The rules that match a filter. Only a filter without a resource name and a principal visits all rules.</summary>
    public IEnumerable<AccessControlEntryRecord> Matching(AclFilter filter) => CandidatesFor(filter).Where(filter.Matches);

    /// <summary>The image after a record; the same image if the record is not about access rules.</summary>
    internal AccessRulesImage Apply(object record) => record switch
    {
        AccessControlEntryRecord rule => Without(rule.Id).With(rule),
        RemoveAccessControlEntryRecord removed => Without(removed.Id),
        _ => this,
    };

    private static Place PlaceOf(AccessControlEntryRecord rule) => new((AclResourceType)rule.ResourceType, (AclPatternType)rule.PatternType, rule.ResourceName);

    private IEnumerable<Place> PlacesOf(AclResourceType type, string name)
    {
        yield return new Place(type, AclPatternType.Literal, name);
        if (name != Everything)
        {
            yield return new Place(type, AclPatternType.Literal, Everything);
        }

        for (int length = 1; length <= Math.Min(name.Length, _longestPrefix); length++)
        {
            yield return new Place(type, AclPatternType.Prefixed, name[..length]);
        }
    }

    private IEnumerable<AccessControlEntryRecord> At(Place place, string? principal)
    {
        if (!_byPlace.TryGetValue(place, out RulesByPrincipal? rules))
        {
            return [];
        }

        return principal is null ? rules.Values.SelectMany(ofPrincipal => ofPrincipal) : rules.GetValueOrDefault(principal, []);
    }

    private PersistentMap<Place, RulesByPrincipal> Replace(Place place, string principal, AccessControlEntryRecord[] rules)
    {
        RulesByPrincipal before = _byPlace.GetValueOrDefault(place) ?? RulesByPrincipal.Empty.WithComparers(StringComparer.Ordinal);
        RulesByPrincipal after = rules.Length == 0 ? before.Remove(principal) : before.SetItem(principal, rules);
        return after.IsEmpty ? _byPlace.Without(place) : _byPlace.With(place, after);
    }

    private ImmutableSortedDictionary<string, AccessControlEntryRecord> RulesOf(string principal) =>
        _byPrincipal.GetValueOrDefault(principal) ?? ImmutableSortedDictionary.Create<string, AccessControlEntryRecord>(StringComparer.Ordinal);

    private IEnumerable<AccessControlEntryRecord> CandidatesFor(AclFilter filter)
    {
        if (filter.ResourceName is not { } name)
        {
            return filter.Principal is { } principal ? OfPrincipal(principal) : ById.Values;
        }

        IEnumerable<Place> places = filter.ResourceTypes().SelectMany(type => filter.MatchesPatterns
            ? PlacesOf(type, name)
            : [new Place(type, AclPatternType.Literal, name), new Place(type, AclPatternType.Prefixed, name)]);
        return places.SelectMany(place => At(place, filter.Principal));
    }

    private AccessRulesImage With(AccessControlEntryRecord rule)
    {
        Place place = PlaceOf(rule);
        int longestPrefix = place.Pattern == AclPatternType.Prefixed ? Math.Max(_longestPrefix, place.Name.Length) : _longestPrefix;
        return new(
            ById.With(rule.Id, rule),
            Replace(place, rule.Principal, [.. At(place, rule.Principal), rule]),
            _byPrincipal.With(rule.Principal, RulesOf(rule.Principal).SetItem(rule.Id.ToString(), rule)),
            longestPrefix);
    }

    private AccessRulesImage Without(Uuid id)
    {
        if (!ById.TryGetValue(id, out AccessControlEntryRecord? rule))
        {
            return this;
        }

        Place place = PlaceOf(rule);
        AccessControlEntryRecord[] left = [.. At(place, rule.Principal).Where(other => other.Id != id)];
        ImmutableSortedDictionary<string, AccessControlEntryRecord> ofPrincipal = RulesOf(rule.Principal).Remove(id.ToString());
        return new(
            ById.Without(id),
            Replace(place, rule.Principal, left),
            ofPrincipal.IsEmpty ? _byPrincipal.Without(rule.Principal) : _byPrincipal.With(rule.Principal, ofPrincipal),
            _longestPrefix);
    }

    private sealed record Place(AclResourceType Type, AclPatternType Pattern, string Name);
}
