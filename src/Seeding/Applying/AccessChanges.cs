using System.Globalization;
using Compat.Client.Cluster;
using Compat.Operations.Maintenance;
using Compat.Security.Sasl;
using Compat.Seeding.Declarations;
using Compat.Seeding.States;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Seeding.Applying;

/// <summary>Compares declared users, ACLs and quotas with those of a running cluster. It leaves those of other users alone.</summary>
internal sealed class AccessChanges(MaintenanceContext context, DeclarationSet set, ChangeList changes)
{
    // Deriving a password's key takes milliseconds.
    private const int PasswordWeight = 50;

    /// <summary>Whether existing passwords and quotas stay, as in a restore.</summary>
    public bool OnlyAdds { get; init; }

    /// <summary>The users that lose everything. They must be among the set's principals.</summary>
    public IReadOnlyCollection<string> DeletedUsers { get; init; } = [];

    /// <summary>The existing passwords that are set again, because no request can compare them.</summary>
    public int RepeatedPasswords { get; private set; }

    /// <summary>Adds the changes. Returns false if there are ACLs and the cluster has no authorizer.</summary>
    public async Task<bool> AddAsync()
    {
        bool hasAcls = await AddAclsAsync();
        await AddQuotasAsync();
        await AddUsersAsync();
        return hasAcls;
    }

    private async Task<bool> AddAclsAsync()
    {
        if (set.Acls.Count + set.Principals.Count == 0)
        {
            return true;
        }

        if (await AccessState.ReadAclsAsync(context) is not { } saved)
        {
            return set.Acls.Count == 0;
        }

        List<DeclaredAcl> present = saved.ConvertAll(acl => DeclaredAcl.Of(acl, "the cluster"));

        // Denials come first, and are removed last, so that no moment allows more than the old or the new rules.
        IEnumerable<DeclaredAcl> missing = set.Acls.ExceptBy(present.Select(acl => acl.Key), acl => acl.Key).OrderByDescending(IsDenial);
        changes.Add(missing, acl => $"Add the ACL: {acl.Sentence}", _ => 1, async batch =>
        {
            CreateAclsResponse response = await changes.AskControllerAsync(new CreateAclsRequest { Creations = batch.ConvertAll(acl => acl.Rule) });
            response.Results.ForEach(result => KafkaException.ThrowIfError(result.ErrorCode, "an ACL cannot be added", result.ErrorMessage));
        });
        changes.Add(present.Where(set.Revokes).OrderBy(IsDenial), acl => $"Remove the ACL: {acl.Sentence}", _ => 1, async batch =>
        {
            DeleteAclsResponse response = await changes.AskControllerAsync(new DeleteAclsRequest { Filters = batch.ConvertAll(acl => acl.Filter) });
            response.FilterResults.ForEach(result => KafkaException.ThrowIfError(result.ErrorCode, "an ACL cannot be removed", result.ErrorMessage));
        });
        return true;

        static bool IsDenial(DeclaredAcl acl) => (AclPermissionType)acl.Rule.PermissionType == AclPermissionType.Deny;
    }

    private async Task AddQuotasAsync()
    {
        if (set.Quotas.Count + set.QuotaUsers.Count == 0)
        {
            return;
        }

        Dictionary<string, ClientQuotaRecord> present = (await AccessState.ReadQuotasAsync(context)).Select(StateDeclarations.RecordOf).ToDictionary(DeclaredQuota.NameOf);
        IEnumerable<DeclaredQuota> different = set.Quotas.Where(quota =>
            !present.TryGetValue(DeclaredQuota.NameOf(quota.Quota), out ClientQuotaRecord? other) || (!OnlyAdds && other.Value != quota.Quota.Value));
        IEnumerable<DeclaredQuota> undeclared = present.Keys.Except(set.Quotas.Select(quota => DeclaredQuota.NameOf(quota.Quota)))
            .Select(name => new DeclaredQuota(present[name], "the cluster"))
            .Where(quota => quota.Quota.Entity is [{ EntityType: "user", EntityName: { } user }] && set.QuotaUsers.Contains(user));
        changes.AddValidated(
            different,
            quota => string.Create(CultureInfo.InvariantCulture, $"Set {DeclaredQuota.NameOf(quota.Quota)} to {quota.Quota.Value}"),
            _ => 1,
            (batch, onlyValidates) => AlterQuotasAsync(batch, isRemoval: false, onlyValidates));
        changes.AddValidated(
            undeclared, quota => $"Remove {DeclaredQuota.NameOf(quota.Quota)}", _ => 1, (batch, onlyValidates) => AlterQuotasAsync(batch, isRemoval: true, onlyValidates));
    }

    private async Task AlterQuotasAsync(List<DeclaredQuota> quotas, bool isRemoval, bool onlyValidates)
    {
        var request = new AlterClientQuotasRequest { Entries = quotas.ConvertAll(quota => quota.ToEntry(isRemoval)), ValidateOnly = onlyValidates };
        AlterClientQuotasResponse response = await changes.AskControllerAsync(request);
        response.Entries.ForEach(result => KafkaException.ThrowIfError(result.ErrorCode, "a quota cannot be changed", result.ErrorMessage));
    }

    private async Task AddUsersAsync()
    {
        if (set.Users.Count + DeletedUsers.Count == 0)
        {
            return;
        }

        ILookup<string, sbyte> present = await AccessState.ReadUsersAsync(context);
        IEnumerable<string> owned = OnlyAdds ? [] : set.Users.Select(user => user.Name).Union(DeletedUsers);
        List<DeclaredUser> stored = [.. set.Users.Where(user => !OnlyAdds || !IsPresent(user))];
        RepeatedPasswords = stored.Count(IsPresent);

        // A request may change each user once.
        foreach (ScramHash hash in (ScramHash[])[ScramHash.Sha256, ScramHash.Sha512])
        {
            changes.Add(
                stored.Where(user => user.Hash == hash),
                user => IsPresent(user) ? null : $"Create the user {user.Name} for {hash.Name}",
                _ => PasswordWeight,
                batch => AlterUsersAsync(new() { Upsertions = batch.ConvertAll(user => user.ToUpsertion()) }));
            changes.Add(
                owned.Where(name => present[name].Contains(hash.Mechanism)).Except(set.Users.Where(user => user.Hash == hash).Select(user => user.Name)),
                name => $"Remove the {hash.Name} password of {name}",
                _ => 1,
                batch => AlterUsersAsync(new()
                {
                    Deletions = batch.ConvertAll(name => new AlterUserScramCredentialsRequest.ScramCredentialDeletion { Name = name, Mechanism = hash.Mechanism }),
                }));
        }

        bool IsPresent(DeclaredUser user) => present[user.Name].Contains(user.Hash.Mechanism);
    }

    private async Task AlterUsersAsync(AlterUserScramCredentialsRequest request)
    {
        AlterUserScramCredentialsResponse response = await changes.AskControllerAsync(request);
        response.Results.ForEach(result => KafkaException.ThrowIfError(result.ErrorCode, $"the user {result.User} cannot be changed", result.ErrorMessage));
    }
}
