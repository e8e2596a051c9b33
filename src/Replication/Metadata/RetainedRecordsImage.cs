using System.Collections.Immutable;
using Compat.Security.Sasl;
using Compat.Wire.Messages;

namespace Compat.Replication.Metadata;

/// <summary>
/// The latest record per key of credentials, access rules, quotas and delegation tokens. They are kept whole, so that snapshots preserve fields that Apache Kafka wrote
/// and this broker does not use.
/// </summary>
/// <param name="ByKey">The records that recreate the areas' state, by area and key.</param>
public sealed record RetainedRecordsImage(ImmutableSortedDictionary<string, MetadataRecord> ByKey)
{
    /// <summary>The number of deleted SCRAM credentials that are remembered. From then on every credential counts as deleted.</summary>
    internal const int MaxDeletedCredentials = 10_000;

    /// <summary>Nothing retained.</summary>
    public static RetainedRecordsImage Empty { get; } =
        new(ImmutableSortedDictionary.Create<string, MetadataRecord>(StringComparer.Ordinal));

    /// <summary>
    /// The records that recreate this image. A deleted credential is written as a creation and a removal, because Apache Kafka refuses a removal alone.
    /// </summary>
    internal IEnumerable<MetadataRecord> Records => DeletedCredentials.Values.SelectMany(deleted => new MetadataRecord[]
    {
        new(new UserScramCredentialRecord { Name = deleted.Name, Mechanism = deleted.Mechanism, Iterations = ScramHash.MinIterations }, 0),
        new(deleted, 0),
    }).Concat(ByKey.Values);

    /// <summary>Deletions are remembered so that a password in a login module does not let a deleted user in again.</summary>
    private ImmutableSortedDictionary<string, RemoveUserScramCredentialRecord> DeletedCredentials { get; init; } =
        ImmutableSortedDictionary.Create<string, RemoveUserScramCredentialRecord>(StringComparer.Ordinal);

    /// <summary>The records of one type.</summary>
    public IEnumerable<T> Of<T>() => ByKey.Values.Select(record => record.Message).OfType<T>();

    /// <summary>The SCRAM credential of a user for a mechanism, or null.</summary>
    public UserScramCredentialRecord? FindCredential(sbyte mechanism, string user) =>
        ByKey.TryGetValue(KeyOf(mechanism, user), out MetadataRecord? record) ? (UserScramCredentialRecord)record.Message : null;

    /// <summary>Whether a user has a SCRAM credential for a mechanism, or had one that was deleted.</summary>
    public bool HasHadCredential(sbyte mechanism, string user) =>
        KeyOf(mechanism, user) is var key && (ByKey.ContainsKey(key) || DeletedCredentials.ContainsKey(key) || DeletedCredentials.Count >= MaxDeletedCredentials);

    /// <summary>A delegation token by its id, or null.</summary>
    public DelegationTokenRecord? FindToken(string tokenId) =>
        ByKey.TryGetValue($"token:{tokenId}", out MetadataRecord? record) ? (DelegationTokenRecord)record.Message : null;

    /// <summary>The image after a record; the same image if the record is of none of these areas.</summary>
    internal RetainedRecordsImage Apply(MetadataRecord record) => record.Message switch
    {
        AccessControlEntryRecord acl => Set($"acl:{acl.Id}", record),
        RemoveAccessControlEntryRecord acl => Remove($"acl:{acl.Id}"),
        UserScramCredentialRecord scram => SetCredential(KeyOf(scram.Mechanism, scram.Name), record),
        RemoveUserScramCredentialRecord scram => RemoveCredential(KeyOf(scram.Mechanism, scram.Name), scram),
        DelegationTokenRecord token => Set($"token:{token.TokenId}", record),
        RemoveDelegationTokenRecord token => Remove($"token:{token.TokenId}"),
        ClientQuotaRecord { Remove: true } quota => Remove(KeyOf(quota)),
        ClientQuotaRecord quota => Set(KeyOf(quota), record),
        _ => this,
    };

    private static string KeyOf(sbyte mechanism, string user) => $"scram:{mechanism}:{user}";

    private static string KeyOf(ClientQuotaRecord quota) =>
        $"quota:{quota.Key}:" + string.Join('\0', quota.Entity
            .Select(entity => $"{entity.EntityType}\u0001{entity.EntityName ?? "\u0002"}")
            .Order(StringComparer.Ordinal));

    private RetainedRecordsImage Set(string key, MetadataRecord record) => this with { ByKey = ByKey.SetItem(key, record) };

    private RetainedRecordsImage Remove(string key) => this with { ByKey = ByKey.Remove(key) };

    // A full table stays full, because it no longer has every deletion.
    private RetainedRecordsImage SetCredential(string key, MetadataRecord record) =>
        DeletedCredentials.Count < MaxDeletedCredentials ? Set(key, record) with { DeletedCredentials = DeletedCredentials.Remove(key) } : Set(key, record);

    private RetainedRecordsImage RemoveCredential(string key, RemoveUserScramCredentialRecord record) =>
        DeletedCredentials.Count < MaxDeletedCredentials ? Remove(key) with { DeletedCredentials = DeletedCredentials.SetItem(key, record) } : Remove(key);
}
