using Compat.Brokers.Configuration;
using Compat.Operations.States;
using Compat.Replication.Metadata;
using Compat.Seeding.Declarations;
using Compat.Seeding.Sources;
using Compat.Wire.Messages;

namespace Compat.Seeding.States;

/// <summary>Turns state.json into declarations.</summary>
internal sealed class StateDeclarations(DeclarationSet set, SeedContext context)
{
    private readonly Dictionary<ConfigResource, DeclaredSettings> _settings = [];

    // The topic settings whose default cannot be read, for each state file.
    private readonly Dictionary<string, List<string>> _unreadDefaults = [];

    /// <summary>Declares a state's topic. An earlier declaration wins where it names a value, and the state supplies the rest.</summary>
    public void AddTopic(SavedTopic topic, string file, Dictionary<string, string> inherited)
    {
        if (topic.Partitions.Exists(partition => partition.End > 0 || partition.Segments.Count > 0))
        {
            set.FilledTopics.Add(topic.Name);
        }

        int saved = topic.Partitions.Count;
        Dictionary<string, string> settings = Protect(topic, file);
        if (set.Find(topic.Name) is not { } declared)
        {
            set.Add(new DeclaredTopic(topic.Name, file)
            {
                Partitions = saved,
                Replicas = topic.ReplicationFactor,
                Configs = settings,
                IsFromState = true,
                Inherited = inherited,
            });
            return;
        }

        int partitions = declared.Partitions == DeclaredTopic.Default ? saved : declared.Partitions;
        if (partitions < saved)
        {
            throw SeedException.At(file, 0, $"The topic {topic.Name} has {saved} partitions, but {declared.Origin} gives it {partitions}. "
                + "Raise that number, or remove the declaration.");
        }

        if (partitions > saved)
        {
            context.Warn($"{file}: {declared.Origin} gives {topic.Name} {partitions} partitions instead of {saved}. "
                + "A key's new records may go to another partition than its saved ones");
        }

        var configs = new Dictionary<string, string>(declared.Configs);
        foreach ((string name, string value) in settings)
        {
            if (!configs.TryAdd(name, value) && !TopicSettings.IsSame(name, configs[name], value))
            {
                context.Warn($"{file}: {declared.Origin} gives {topic.Name} {name}={configs[name]} instead of {value}");
            }
        }

        set.Replace(new DeclaredTopic(topic.Name, $"{declared.Origin} and {file}")
        {
            Partitions = partitions,
            Replicas = declared.Replicas == DeclaredTopic.Default ? topic.ReplicationFactor : declared.Replicas,
            Configs = configs,
            IsFromState = true,
            Inherited = inherited,
        });
    }

    /// <summary>The defaults of a state's topics that can work here. An earlier state's cluster settings win.</summary>
    public Dictionary<string, string> InheritedBy(SavedState state, string file)
    {
        Dictionary<string, string> earlier = _settings.GetValueOrDefault(ConfigResource.BrokerDefault)?.Values ?? [];
        Dictionary<string, string> merged = state.ClusterSettings
            .ToDictionary(setting => setting.Key, setting => earlier.GetValueOrDefault(setting.Key, setting.Value));
        Dictionary<string, string>? ofStartup = context.IsUndo ? null : state.TopicDefaults;
        Dictionary<string, string> inherited = TopicDefaults.Of(state with { ClusterSettings = merged, TopicDefaults = ofStartup });
        List<string> unusable = [.. inherited.Keys.Where(name => !TopicSettings.CanWork(name, inherited[name]))];
        _unreadDefaults[file] = unusable.FindAll(name => UnreadSettings.IsUnread(name, inherited[name]));
        if (unusable.Count > 0)
        {
            unusable.ForEach(name => inherited.Remove(name));
            context.LeaveOut(file, "topic defaults", unusable, "they cannot work on this broker");
        }

        return inherited;
    }

    public void AddSettingsAndAccess(SavedState state, string file)
    {
        if (context.AddsOnlyTopics)
        {
            return;
        }

        AddSettings(ConfigResource.BrokerDefault, state.ClusterSettings, file);
        state.Groups.ForEach(group => AddSettings(new ConfigResource(ConfigResourceType.Group, group.Id), group.Settings, file));
        state.Acls.ForEach(acl => set.Add(new DeclaredAcl(DeclaredAcl.RuleOf(acl), file) { IsFromState = true }));
        state.Quotas.ForEach(quota => set.Add(new DeclaredQuota(RecordOf(quota), file) { IsFromState = true }));
        state.Credentials.ForEach(credential => AddUser(RecordOf(credential), file));
    }

    private void AddUser(UserScramCredentialRecord credential, string file)
    {
        var user = new DeclaredUser(credential.Name, file) { Credential = credential };
        DeclaredUser first = set.Add(user);
        if (!first.Matches(credential))
        {
            context.Warn($"{file}: the user {user.Name} gets the password of {first.Origin} instead of the saved one");
        }
    }

    private void AddSettings(ConfigResource resource, Dictionary<string, string> settings, string file)
    {
        if (settings.Count == 0)
        {
            return;
        }

        if (!_settings.TryGetValue(resource, out DeclaredSettings? earlier))
        {
            _settings[resource] = new DeclaredSettings(resource, settings, file);
            set.Add(_settings[resource]);
            return;
        }

        // A request may name a resource only once. The first state's value stays, as an existing value does.
        foreach ((string name, string value) in settings)
        {
            if (!earlier.Values.TryAdd(name, value) && earlier.Values[name] != value)
            {
                // Without the values, because a broker setting may be a password.
                context.Warn($"{file}: {SettingsApplier.NameOf(resource)} keeps an earlier state's value for {name}");
            }
        }
    }

    public static ClientQuotaRecord RecordOf(SavedQuota quota) => new()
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

    // A default in place of an unreadable value could delete the records that the value keeps.
    private Dictionary<string, string> Protect(SavedTopic topic, string file)
    {
        if (!UnreadSettings.Affect(topic.Settings, _unreadDefaults.GetValueOrDefault(file) ?? []))
        {
            return topic.Settings;
        }

        var settings = new Dictionary<string, string>(topic.Settings);
        foreach ((string name, string value) in UnreadSettings.KeepingAllRecords)
        {
            settings[name] = value;
        }

        string added = string.Join(", ", UnreadSettings.KeepingAllRecords.Select(setting => $"{setting.Name}={setting.Value}"));
        context.Warn($"{file}: a setting that decides which records {topic.Name} removes cannot be read, so the topic keeps all records with {added}. "
            + "Change these with kafka-configs once the setting is right");
        return settings;
    }
}
