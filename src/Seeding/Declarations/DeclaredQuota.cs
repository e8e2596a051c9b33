using Compat.Wire.Messages;

namespace Compat.Seeding.Declarations;

/// <summary>A quota that should exist.</summary>
/// <param name="quota">Its entity, key and value.</param>
/// <param name="origin">Where it is declared.</param>
public sealed class DeclaredQuota(ClientQuotaRecord quota, string origin)
{
    /// <summary>Its entity, key and value.</summary>
    public ClientQuotaRecord Quota => quota;

    /// <summary>Where it is declared.</summary>
    public string Origin => origin;

    /// <summary>Whether it was written for another cluster.</summary>
    internal bool IsFromState { get; init; }

    /// <summary>Names key and entity, such as <c>producer_byte_rate of user "alice"</c>. Different quotas have different names.</summary>
    internal static string NameOf(ClientQuotaRecord quota) => $"{quota.Key} of " + string.Join(" and ", quota.Entity
        .Select(part => part.EntityName is null ? $"the default {part.EntityType}" : $"{part.EntityType} \"{part.EntityName.Replace("\"", "\"\"", StringComparison.Ordinal)}\"")
        .Order(StringComparer.Ordinal));

    internal AlterClientQuotasRequest.EntryData ToEntry(bool isRemoval) => new()
    {
        Entity = [.. quota.Entity.Select(part => new AlterClientQuotasRequest.EntityData { EntityType = part.EntityType, EntityName = part.EntityName })],
        Ops = [new() { Key = quota.Key, Value = quota.Value, Remove = isRemoval }],
    };
}
