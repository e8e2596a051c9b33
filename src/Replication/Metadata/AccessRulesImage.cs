using System.Collections.Immutable;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Replication.Metadata;

/// <summary>The cluster's access rules, indexed by resource and by principal.</summary>
public sealed class AccessRulesImage
{
    /// <summary>The name of a rule for all resources of its type.</summary>
    public const string Everything = "*";

    private readonly PersistentMap<Place, AccessControlEntryRecord[]> _byPlace;
    private readonly PersistentMap<string, ImmutableSortedDictionary<string, AccessControlEntryRecord>> _byPrincipal;

    // The longest prefix of any rule. It bounds the lookups, because group and transactional ids may have any length.
    private readonly int _longestPrefix;

    private AccessRulesImage(
        PersistentMap<Uuid, AccessControlEntryRecord> byId,
        PersistentMap<Place, AccessControlEntryRecord[]> byPlace,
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
        PersistentMap<Place, AccessControlEntryRecord[]>.Empty,
        PersistentMap<string, ImmutableSortedDictionary<string, AccessControlEntryRecord>>.Empty,
        longestPrefix: 0);

    /// <summary>All rules by their ids.</summary>
    public PersistentMap<Uuid, AccessControlEntryRecord> ById { get; }

    /// <summary>The rules that apply to a resource.</summary>
    public IEnumerable<AccessControlEntryRecord> For(AclResourceType type, string name)
    {
        IEnumerable<AccessControlEntryRecord> found = At(type, AclPatternType.Literal, name);
        if (name != Everything)
        {
            found = found.Concat(At(type, AclPatternType.Literal, Everything));
        }

        for (int length = 1; length <= Math.Min(name.Length, _longestPrefix); length++)
        {
            if (At(type, AclPatternType.Prefixed, name[..length]) is { Length: > 0 } prefixed)
            {
                found = found.Concat(prefixed);
            }
        }

        return found;
    }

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

    private AccessControlEntryRecord[] At(AclResourceType type, AclPatternType pattern, string name) =>
        _byPlace.GetValueOrDefault(new Place(type, pattern, name)) ?? [];

    private ImmutableSortedDictionary<string, AccessControlEntryRecord> RulesOf(string principal) =>
        _byPrincipal.GetValueOrDefault(principal) ?? ImmutableSortedDictionary.Create<string, AccessControlEntryRecord>(StringComparer.Ordinal);

    private IEnumerable<AccessControlEntryRecord> CandidatesFor(AclFilter filter)
    {
        if (filter.ResourceName is not { } name)
        {
            return filter.Principal is { } principal ? OfPrincipal(principal) : ById.Values;
        }

        return filter.ResourceTypes().SelectMany(type => filter.MatchesPatterns
            ? For(type, name)
            : At(type, AclPatternType.Literal, name).Concat(At(type, AclPatternType.Prefixed, name)));
    }

    private AccessRulesImage With(AccessControlEntryRecord rule)
    {
        Place place = PlaceOf(rule);
        int longestPrefix = place.Pattern == AclPatternType.Prefixed ? Math.Max(_longestPrefix, place.Name.Length) : _longestPrefix;
        return new(
            ById.With(rule.Id, rule),
            _byPlace.With(place, [.. At(place.Type, place.Pattern, place.Name), rule]),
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
        AccessControlEntryRecord[] left = [.. At(place.Type, place.Pattern, place.Name).Where(other => other.Id != id)];
        ImmutableSortedDictionary<string, AccessControlEntryRecord> ofPrincipal = RulesOf(rule.Principal).Remove(id.ToString());
        return new(
            ById.Without(id),
            left.Length == 0 ? _byPlace.Without(place) : _byPlace.With(place, left),
            ofPrincipal.IsEmpty ? _byPrincipal.Without(rule.Principal) : _byPrincipal.With(rule.Principal, ofPrincipal),
            _longestPrefix);
    }

    private sealed record Place(AclResourceType Type, AclPatternType Pattern, string Name);
}
