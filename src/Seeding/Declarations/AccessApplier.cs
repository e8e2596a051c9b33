using Compat.Brokers.Configuration;
using Compat.Operations.States;
using Compat.Security.Sasl;
using Compat.Seeding.Sources;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Seeding.Declarations;

/// <summary>Creates the missing users, ACLs and quotas, and removes them again if the start fails.</summary>
internal sealed class AccessApplier(DeclarationSet set, SeedTarget target, ExistingData existing)
{
    private SeedContext Context => target.Context;

    /// <summary>Warns of users and ACLs that have no effect with the broker's settings.</summary>
    public void WarnIfUnenforced()
    {
        BrokerConfig config = Context.Config;
        if (set.Users.FirstOrDefault(user => !Context.Offers(user.Hash)) is { } user)
        {
            Context.Warn($"{user.Origin}: the user {user.Name} cannot log in, because no listener offers {user.Hash.Name}; "
                + $"start with --secure, or add a SASL listener with {user.Hash.Name} in sasl.enabled.mechanisms");
        }

        if (!config.HasAuthorizer && set.Acls.FirstOrDefault() is { } acl)
        {
            Context.LeaveOut($"{acl.Origin}: ACLs are not enforced or stored, because the broker has no authorizer; set authorizer.class.name={BrokerConfig.AuthorizerClass}");
        }
    }

    public Task ApplyQuotasAsync(CancellationToken cancellation)
    {
        Dictionary<string, ClientQuotaRecord> present = target.Image.Retained.Of<ClientQuotaRecord>().ToDictionary(DeclaredQuota.NameOf);
        List<DeclaredQuota> missing = [];
        foreach (DeclaredQuota quota in set.Quotas)
        {
            string name = DeclaredQuota.NameOf(quota.Quota);
            if (!present.TryGetValue(name, out ClientQuotaRecord? other))
            {
                missing.Add(quota);
            }
            else if (other.Value != quota.Quota.Value)
            {
                Context.Warn($"{quota.Origin}: {name} stays {other.Value} (declared: {quota.Quota.Value})");
            }
        }

        foreach (IGrouping<string, DeclaredQuota> file in missing.Where(existing.IsChangedBy).GroupBy(quota => quota.Origin))
        {
            Context.LeaveOut(file.Key, "quotas", file.Select(quota => DeclaredQuota.NameOf(quota.Quota)), "they may limit existing clients");
        }

        missing.RemoveAll(existing.IsChangedBy);
        target.OnFailure(undo => SendAsync(isRemoval: true, undo));
        return SendAsync(isRemoval: false, cancellation);

        Task SendAsync(bool isRemoval, CancellationToken token) => Batches.SendAsync<DeclaredQuota, AlterClientQuotasResponse>(
            target,
            missing,
            _ => 1,
            batch => new AlterClientQuotasRequest { Entries = [.. batch.Select(quota => quota.ToEntry(isRemoval))] },
            (batch, response) => response.Entries.FindIndex(result => result.ErrorCode != ErrorCode.None) is >= 0 and var i
                && Batches.MustRepeat(response.Entries[i].ErrorCode, response.Entries[i].ErrorMessage, batch[i].Origin),
            isRemoval ? null : (image, quota) => image.Retained.Of<ClientQuotaRecord>().Select(DeclaredQuota.NameOf).Contains(DeclaredQuota.NameOf(quota.Quota)),
            token);
    }

    public Task ApplyAclsAsync(CancellationToken cancellation)
    {
        // A controller without an authorizer refuses ACLs from other nodes.
        HashSet<string> present = [.. target.Image.AccessRules.ById.Values.Select(DeclaredAcl.KeyOf)];
        List<DeclaredAcl> missing = [.. set.Acls.Where(acl => Context.Config.HasAuthorizer && !present.Contains(acl.Key))];
        RemoveConflicting(missing);
        WarnOfRevoked();
        target.OnFailure(undo => Batches.SendAsync<DeclaredAcl, DeleteAclsResponse>(
            target,
            missing,
            Weigh,
            batch => new DeleteAclsRequest { Filters = [.. batch.Select(acl => acl.Filter)] },
            (_, response) => response.FilterResults.Exists(result => result.ErrorCode == ErrorCode.NotController),
            isApplied: null,
            undo));
        return Batches.SendAsync<DeclaredAcl, CreateAclsResponse>(
            target,
            missing,
            Weigh,
            batch => new CreateAclsRequest { Creations = [.. batch.Select(acl => acl.Rule)] },
            (batch, response) => response.Results.FindIndex(result => result.ErrorCode != ErrorCode.None) is >= 0 and var i
                && Batches.MustRepeat(response.Results[i].ErrorCode, response.Results[i].ErrorMessage, batch[i].Origin),
            (image, acl) => image.AccessRules.For((AclResourceType)acl.Rule.ResourceType, acl.Rule.ResourceName, acl.Rule.Principal)
                .Any(rule => DeclaredAcl.KeyOf(rule) == acl.Key),
            cancellation);

        static int Weigh(DeclaredAcl acl) => 1 + (acl.Key.Length / 1024);
    }

    public async Task ApplyUsersAsync(CancellationToken cancellation)
    {
        // A request may change each user once.
        await ApplyUsersAsync(ScramHash.Sha256, cancellation);
        await ApplyUsersAsync(ScramHash.Sha512, cancellation);
    }

    // A start removes nothing, because the nodes of a cluster may start with files of different ages.
    private void WarnOfRevoked()
    {
        List<string> revoked =
        [
            .. target.Image.AccessRules.ById.Values
                .Select(acl => DeclaredAcl.Of(new SavedAcl(acl.ResourceType, acl.ResourceName, acl.PatternType, acl.Principal, acl.Host, acl.Operation, acl.PermissionType), ""))
                .Where(set.Revokes)
                .Select(acl => acl.Sentence),
        ];
        if (revoked.Count > 0)
        {
            Context.Warn($"These ACLs of declared users stay although the files lack them: {SeedText.List(revoked, max: 10)}. compat apply removes them");
        }
    }

    private void RemoveConflicting(List<DeclaredAcl> acls)
    {
        HashSet<DeclaredAcl> conflicting = [.. acls.Where(existing.IsChangedBy)];

        // Without a denial, the other ACLs would allow more than they did at the source.
        if (conflicting.Any(acl => (AclPermissionType)acl.Rule.PermissionType == AclPermissionType.Deny))
        {
            conflicting.UnionWith(acls.Where(acl => acl.IsFromState));
        }

        foreach (IGrouping<string, DeclaredAcl> file in conflicting.GroupBy(acl => acl.Origin))
        {
            Context.LeaveOut(file.Key, "ACLs", file.Select(acl => acl.Description), "they would change the access to existing data");
        }

        acls.RemoveAll(conflicting.Contains);
    }

    private Task ApplyUsersAsync(ScramHash hash, CancellationToken cancellation)
    {
        List<DeclaredUser> missing = [];
        foreach (DeclaredUser user in set.Users.Where(user => user.Hash == hash))
        {
            cancellation.ThrowIfCancellationRequested();
            UserScramCredentialRecord? present = target.Image.Retained.FindCredential(hash.Mechanism, user.Name);
            if (present is null && user.Credential is not null && existing.HasTopics && existing.HasUser(user.Name))
            {
                Context.LeaveOut(user.Origin, $"{hash.Name} passwords", [user.Name], "the user exists");
            }
            else if (present is null)
            {
                missing.Add(user);
            }
            else if (!user.Matches(present))
            {
                Context.LeaveOut($"{user.Origin}: the user {user.Name} exists and keeps another password");
            }
        }

        target.OnFailure(undo => Batches.SendAsync<DeclaredUser, AlterUserScramCredentialsResponse>(
            target,
            missing,
            Weigh,
            batch => new AlterUserScramCredentialsRequest
            {
                Deletions = [.. batch.Select(user => new AlterUserScramCredentialsRequest.ScramCredentialDeletion { Name = user.Name, Mechanism = hash.Mechanism })],
            },
            (_, response) => response.Results.Exists(result => result.ErrorCode == ErrorCode.NotController),
            isApplied: null,
            undo));
        return Batches.SendAsync<DeclaredUser, AlterUserScramCredentialsResponse>(
            target,
            missing,
            Weigh,
            batch => new AlterUserScramCredentialsRequest { Upsertions = [.. batch.Select(user => user.ToUpsertion())] },
            (batch, response) => response.Results.FindIndex(result => result.ErrorCode != ErrorCode.None) is >= 0 and var i
                && Batches.MustRepeat(response.Results[i].ErrorCode, response.Results[i].ErrorMessage, batch[i].Origin),
            (image, user) => image.Retained.FindCredential(hash.Mechanism, user.Name) is not null,
            cancellation);

        // A password costs milliseconds, and a signal can end the start only between two requests.
        static int Weigh(DeclaredUser user) => 50;
    }
}
