using Compat.Log.States;
using Compat.Replication.Metadata;
using Compat.Seeding.Declarations;
using Compat.Seeding.Sources;
using Compat.Wire.Messages;

namespace Compat.Seeding.States;

/// <summary>Turns state.json into declarations.</summary>
internal sealed class StateDeclarations(DeclarationSet set, SeedContext context)
{
    private readonly Dictionary<ConfigResource, DeclaredSettings> _settings = [];

    public void Add(SavedState state, string file)
    {
        foreach (SavedTopic topic in state.Topics)
        {
            if (set.Find(topic.Name) is not { } declared)
            {
                set.Add(new DeclaredTopic(topic.Name, file) { Partitions = topic.Partitions.Count, Replicas = topic.ReplicationFactor, Configs = topic.Settings });
            }
            else if ((declared.Partitions > 0 ? declared.Partitions : context.Config.Topics.DefaultPartitions) is var partitions && partitions < topic.Partitions.Count)
            {
                throw SeedException.At(file, 0, $"The topic {topic.Name} has {topic.Partitions.Count} partitions, but {declared.Origin} gives it {partitions}. Raise that number, or remove the declaration.");
            }
        }

        if (context.AddsOnlyTopics)
        {
            return;
        }

        AddSettings(ConfigResource.BrokerDefault, state.ClusterSettings);
        state.Groups.ForEach(group => AddSettings(new ConfigResource(ConfigResourceType.Group, group.Id), group.Settings));
        state.Acls.ForEach(acl => set.Add(new DeclaredAcl(RuleOf(acl), file)));
        state.Quotas.ForEach(quota => set.Add(new DeclaredQuota(RecordOf(quota), file)));
        state.Credentials.ForEach(credential => set.Add(new DeclaredUser(credential.User, file) { Credential = RecordOf(credential) }));

        void AddSettings(ConfigResource resource, Dictionary<string, string> settings)
        {
            if (_settings.TryGetValue(resource, out DeclaredSettings? earlier))
            {
                // A request may name a resource only once. The first state's value stays, as an existing value does.
                foreach ((string name, string value) in settings)
                {
                    earlier.Values.TryAdd(name, value);
                }
            }
            else if (settings.Count > 0)
            {
                set.Add(_settings[resource] = new DeclaredSettings(resource, settings, file));
            }
        }
    }

    private static CreateAclsRequest.AclCreation RuleOf(SavedAcl acl) => new()
    {
        ResourceType = acl.ResourceType,
        ResourceName = acl.ResourceName,
        ResourcePatternType = acl.PatternType,
        Principal = acl.Principal,
        Host = acl.Host,
        Operation = acl.Operation,
        PermissionType = acl.PermissionType,
    };

    private static ClientQuotaRecord RecordOf(SavedQuota quota) => new()
    {
        Entity = [.. quota.Entity.Keys.Select(type => new ClientQuotaRecord.EntityData { EntityType = type, EntityName = quota.Entity[type] })],
        Key = quota.Key,
        Value = quota.Value,
    };

    public static UserScramCredentialRecord RecordOf(SavedCredential credential) => new()
    {
        Name = credential.User,
        Mechanism = credential.Mechanism,
        Iterations = credential.Iterations,
        Salt = credential.Salt,
        StoredKey = credential.StoredKey,
        ServerKey = credential.ServerKey,
    };
}
