using Compat.Brokers.Hosting;
using Compat.Operations.States;
using Compat.Platform.Network;
using Compat.Replication.Metadata;
using Compat.Seeding.Declarations;
using Compat.Seeding.Sources;
using Compat.Seeding.States;
using Compat.Wire.Messages;

namespace Compat.Seeding.Saving;

/// <summary>
/// Removes what a restore replaces, from started brokers that serve no client yet. The metadata log and <c>__transaction_state</c> stay. So the cluster keeps
/// its id, new partitions get higher leader epochs than the deleted ones, and producers keep their ids. Repeating it after a kill does no harm.
/// </summary>
internal sealed class FormerState(SavedState next, bool replacesUsers)
{
    public static async Task RemoveAsync(SeedTarget target, SavedState next, bool hasUsers, CancellationToken cancellation)
    {
        // Brokers that log in to each other would be locked out by the users of another cluster.
        bool needsOwnUsers = target.Brokers.Count > 1 && target.Brokers[0].Listeners.Any(listener =>
            listener.Name == target.Context.Config.Listeners.InterBrokerListenerName
            && listener.Protocol is SecurityProtocol.SaslPlaintext or SecurityProtocol.SaslSsl);
        var former = new FormerState(next, hasUsers && !needsOwnUsers);
        await RepeatAsync(target, "the controller", host => host.OwnController.ClearAsync(former.RemovalsOf, cancellation).AsTask(), cancellation);
        await target.WaitUntilAsync(image => former.RemovalsOf(image).Count == 0, cancellation);

        int partitions = target.Image.Topics.TryGet(TopicName.TransactionState, out TopicImage? topic) ? topic.Partitions.Length : 0;
        await Task.WhenAll(Enumerable.Range(0, partitions)
            .Select(partition => RepeatAsync(target, "a transaction coordinator", host => host.Transactions.ForbidCommitsAsync(partition), cancellation)));
    }

    private static Task RepeatAsync(SeedTarget target, string who, Func<SeedHost, Task<bool>> step, CancellationToken cancellation) =>
        target.RepeatAsync($"The former state cannot be removed: {who} has not responded", step, cancellation);

    private static bool IsPartOfState(ConfigResource resource) =>
        resource.Type == ConfigResourceType.Group || resource == ConfigResource.BrokerDefault;

    private List<MetadataRecord> RemovalsOf(MetadataImage image)
    {
        List<MetadataRecord> records = [];
        foreach (TopicImage topic in image.Topics.ById.Values.Where(topic => topic.Name != TopicName.TransactionState))
        {
            records.Add(new MetadataRecord(new RemoveTopicRecord { TopicId = topic.Id }, 0));
        }

        foreach (ConfigResource resource in image.Configs.ByResource.Keys.Where(IsPartOfState))
        {
            foreach (string name in image.Configs.Of(resource).Keys.Where(name => name != FrozenCluster.MinInsyncReplicas))
            {
                var removal = new ConfigRecord
                {
                    ResourceType = (sbyte)resource.Type,
                    ResourceName = resource.Name,
                    Name = name,
                    Value = null,
                };
                records.Add(new MetadataRecord(removal, 0));
            }
        }

        RemoveAccess(image, records);
        if (replacesUsers)
        {
            ReplacePasswords(image, records);
        }

        return records;
    }

    // What the next state has too stays, because the brokers may need it to replicate.
    private void RemoveAccess(MetadataImage image, List<MetadataRecord> records)
    {
        HashSet<string> acls = [.. next.Acls.Select(acl => DeclaredAcl.KeyOf(
            acl.ResourceType, acl.PatternType, acl.Operation, acl.PermissionType, acl.ResourceName, acl.Principal, acl.Host))];
        HashSet<string> users = [.. next.Credentials.Select(user => $"{user.Mechanism} {user.User}")];
        foreach (MetadataRecord record in image.Retained.All)
        {
            switch (record.Message)
            {
                case AccessControlEntryRecord acl when !acls.Contains(DeclaredAcl.KeyOf(acl)):
                    records.Add(new MetadataRecord(new RemoveAccessControlEntryRecord { Id = acl.Id }, 0));
                    break;
                case ClientQuotaRecord quota:
                    records.Add(new MetadataRecord(new ClientQuotaRecord { Entity = quota.Entity, Key = quota.Key, Remove = true }, 0));
                    break;
                case UserScramCredentialRecord user when replacesUsers && !users.Contains($"{user.Mechanism} {user.Name}"):
                    records.Add(new MetadataRecord(new RemoveUserScramCredentialRecord { Name = user.Name, Mechanism = user.Mechanism }, 0));
                    break;
            }
        }
    }

    // The state's source adds only users that are missing, so the passwords of the others are replaced here.
    private void ReplacePasswords(MetadataImage image, List<MetadataRecord> records)
    {
        foreach (SavedCredential user in next.Credentials)
        {
            var present = image.Retained.FindCredential(user.Mechanism, user.User);
            if (present is null || !present.StoredKey.Span.SequenceEqual(user.StoredKey))
            {
                records.Add(new MetadataRecord(StateDeclarations.RecordOf(user), 0));
            }
        }
    }
}
