using System.Net;
using Compat.Replication.Metadata;
using Compat.Wire.Messages;

namespace Compat.Brokers.Quotas;

/// <summary>Looks up the quotas in the metadata by user, client id or address.</summary>
/// <param name="image">The current metadata.</param>
internal sealed class QuotaTable(Func<MetadataImage> image)
{
    // The name of a default entity.
    private const string Default = "";

    private volatile Limits _limits = new(RetainedRecordsImage.Empty, new(), new(), []);

    /// <summary>Whether any entity has this quota.</summary>
    public bool Has(string quota) => Current().Set.Contains(quota);

    /// <summary>A client's quota, with the key of the meter that it shares; null without a quota.</summary>
    public (QuotaKey Key, double Limit)? Find(string quota, string user, string client)
    {
        Limits limits = Current();
        if (!limits.Set.Contains(quota))
        {
            return null;
        }

        // The first match applies, in Kafka's order of precedence.
        ReadOnlySpan<(string? User, string? Client)> places =
            [(user, client), (user, Default), (user, null), (Default, client), (Default, Default), (Default, null), (null, client), (null, Default)];
        foreach ((string? ofUser, string? ofClient) in places)
        {
            if (limits.OfClients.TryGetValue(new QuotaKey(quota, ofUser, ofClient), out double limit))
            {
                return (new QuotaKey(quota, ofUser is null ? null : user, ofClient is null ? null : client), limit);
            }
        }

        return null;
    }

    /// <summary>The connections per second that an address may open; null for no limit.</summary>
    public double? Find(IPAddress address)
    {
        Limits limits = Current();
        return limits.OfAddresses.TryGetValue(address, out double limit) || limits.OfAddresses.TryGetValue(IPAddress.None, out limit) ? limit : null;
    }

    private Limits Current()
    {
        Limits limits = _limits;
        RetainedRecordsImage retained = image().Retained;
        if (!retained.HasSameQuotas(limits.Source))
        {
            _limits = limits = LimitsOf(retained);
        }

        return limits;
    }

    private static Limits LimitsOf(RetainedRecordsImage retained)
    {
        Limits limits = new(retained, [], [], []);
        foreach (ClientQuotaRecord quota in retained.Of<ClientQuotaRecord>())
        {
            limits.Set.Add(quota.Key);
            if (NameIn(quota, "ip") is not { } address)
            {
                limits.OfClients[new QuotaKey(quota.Key, NameIn(quota, "user"), NameIn(quota, "client-id"))] = quota.Value;
            }
            else if (address == Default || IPAddress.TryParse(address, out _))
            {
                // IPAddress.None is the key of the default, because no client has that address.
                limits.OfAddresses[address == Default ? IPAddress.None : IPAddress.Parse(address)] = quota.Value;
            }
        }

        return limits;
    }

    private static string? NameIn(ClientQuotaRecord quota, string type) =>
        quota.Entity.Find(part => part.EntityType == type) is { } found ? found.EntityName ?? Default : null;

    private sealed record Limits(RetainedRecordsImage Source, Dictionary<QuotaKey, double> OfClients, Dictionary<IPAddress, double> OfAddresses, HashSet<string> Set);
}

/// <summary>The entity of a quota or meter. A null user or client means that the quota does not distinguish by it.</summary>
internal readonly record struct QuotaKey(string Quota, string? User, string? Client);
