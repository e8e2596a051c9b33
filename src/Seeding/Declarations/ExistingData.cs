using Compat.Client.Admin;
using Compat.Platform.Network;
using Compat.Replication.Metadata;
using Compat.Security.Sasl;
using Compat.Seeding.Sources;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Seeding.Declarations;

/// <summary>What the brokers had before a load. The settings, ACLs and quotas of a state must not change how it is served.</summary>
internal sealed class ExistingData
{
    private readonly SeedTarget _target;
    private readonly MetadataImage _image;
    private readonly HashSet<string> _otherTopics;
    private HashSet<string> _groups = [];

    public ExistingData(SeedTarget target, DeclarationSet set)
    {
        _target = target;
        _image = target.Image;
        List<string> topics = [.. _image.Topics.ById.Values
            .Where(topic => !topic.IsInternal && !target.IsNew(topic.Name))
            .Select(topic => topic.Name)];
        HasTopics = topics.Count > 0;
        _otherTopics = [.. topics.Where(topic => set.Find(topic) is not { IsFromState: true })];
    }

    public bool HasTopics { get; }

    /// <summary>Notes the groups. It must precede the loading of positions, which creates more.</summary>
    public async Task ReadGroupsAsync(CancellationToken cancellation)
    {
        if (HasTopics && _image.Topics.ByName.ContainsKey(TopicName.ConsumerOffsets))
        {
            _groups = [.. (await _target.Client.ListGroupsAsync(cancellation)).Select(group => group.GroupId)];
        }
    }

    public bool HasUser(string name) => _image.Retained.FindCredential(ScramHash.Sha256.Mechanism, name) is not null
        || _image.Retained.FindCredential(ScramHash.Sha512.Mechanism, name) is not null;

    public bool IsChangedBy(DeclaredSettings settings) =>
        settings.Resource.Type == ConfigResourceType.Group ? _groups.Contains(settings.Resource.Name) : HasTopics;

    public bool IsChangedBy(DeclaredQuota quota)
    {
        if (!quota.IsFromState || _otherTopics.Count == 0)
        {
            return false;
        }

        // Only a new user is known to have no clients here.
        return !quota.Quota.Entity.Exists(part => part is { EntityType: "user", EntityName: { } name }
            && name != Principal.Anonymous.Name && !HasUser(name));
    }

    // An ACL that allows something counts too: with allow.everyone.if.no.acl.found, it excludes all other users.
    public bool IsChangedBy(DeclaredAcl acl)
    {
        if (!acl.IsFromState || _otherTopics.Count == 0)
        {
            return false;
        }

        return acl.Rule.ResourceName == AccessRulesImage.Everything || (AclResourceType)acl.Rule.ResourceType switch
        {
            AclResourceType.Topic => Matches(acl.Rule, _otherTopics),
            AclResourceType.Group => Matches(acl.Rule, _groups),
            AclResourceType.Cluster => true,
            _ => false,
        };
    }

    private static bool Matches(CreateAclsRequest.AclCreation rule, HashSet<string> names) =>
        (AclPatternType)rule.ResourcePatternType == AclPatternType.Prefixed
            ? names.Any(name => name.StartsWith(rule.ResourceName, StringComparison.Ordinal))
            : names.Contains(rule.ResourceName);
}
