using Compat.Brokers.Configuration;
using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Operations.Backup;
using Compat.Operations.Maintenance;
using Compat.Operations.Offsets;
using Compat.Operations.States;
using Compat.Seeding.Declarations;
using Compat.Seeding.States;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Seeding.Applying;

/// <summary>
/// <c>compat restore</c> for a running cluster of several processes. It replaces nothing, so it needs no undo, and a second run continues
/// an interrupted one.
/// </summary>
/// <param name="context">The cluster.</param>
/// <param name="name">The file's name in messages.</param>
/// <param name="onlyAdds">Whether topics with other records are skipped, and only topics and positions are restored.</param>
public sealed class ClusterRestore(MaintenanceContext context, string name, bool onlyAdds)
{
    private bool _isPartial;

    /// <summary>Returns whether the cluster has got everything.</summary>
    /// <exception cref="MaintenanceException">The cluster has other records in a saved topic.</exception>
    public async Task<bool> RunAsync(Func<Stream> open)
    {
        var reader = StateReader.Check(open, context.Cancellation);
        SavedState state = reader.State;
        ClusterSurvey survey = await ClusterSurvey.ReadAsync(context.Client, context.Cancellation);
        survey.Require(problem => problem.Code is ClusterHealth.NoController or ClusterHealth.Leaderless);
        await RequireSupportAsync(survey.Layout);
        var upload = new LogUpload(context, reader);
        HashSet<string> topics = Select(state, await upload.FindConflictsAsync(survey.Layout.Partitions.Select(each => each.Partition)));

        var changes = new ChangeList(context);
        DeclarationSet set = Declare(state, topics);
        await new TopicChanges(context, survey.Layout, changes) { IsRestore = true }.AddAsync(set.Topics);
        if (!onlyAdds)
        {
            // The topics have their defaults as their own settings. For the whole cluster, those could delete the records of other topics.
            Dictionary<string, string> ofCluster = state.ClusterSettings.Where(setting => !TopicDefaults.IsDefault(setting.Key)).ToDictionary();
            await AddSettingsAsync(changes, SettingOwner.Broker, new() { [""] = ofCluster });
            await AddSettingsAsync(changes, SettingOwner.Group, state.Groups.ToDictionary(group => group.Id, group => group.Settings));
            if (!await new AccessChanges(context, set, changes) { OnlyAdds = true }.AddAsync())
            {
                LeaveOut("the ACLs are left out, because the cluster has no authorizer");
            }
        }

        await changes.RunAsync();
        string summary = ClusterBackup.Summarize(state with { Topics = state.Topics.FindAll(topic => topics.Contains(topic.Name)), Acls = onlyAdds ? [] : state.Acls });
        if (context.IsDryRun)
        {
            context.Print($"The plan restores {summary}.");
            return !_isPartial;
        }

        await upload.LoadAsync(topics);
        foreach (SavedGroup group in state.Groups)
        {
            await SetPositionsAsync(group, group.Positions.FindAll(position => topics.Contains(position.Topic)));
        }

        context.Print($"Restored {summary} to the cluster.");
        return !_isPartial;
    }

    private void LeaveOut(string text)
    {
        _isPartial = true;
        context.Report($"warning: {text}");
    }

    /// <summary>Asks each broker to load nothing, so that a missing right or API shows before the first change.</summary>
    private async Task RequireSupportAsync(ClusterLayout layout)
    {
        foreach (BrokerLayout broker in layout.Running)
        {
            try
            {
                LoadBatchesResponse response = await context.Client.SendAsync(new Destination.Broker(broker.Id), new LoadBatchesRequest(), context.Cancellation);
                if (response.ErrorCode == ErrorCode.ClusterAuthorizationFailed)
                {
                    throw new MaintenanceException("this user lacks the right Alter on the cluster.");
                }
            }
            catch (KafkaException e) when (e.Error == ErrorCode.UnsupportedVersion)
            {
                throw new MaintenanceException($"broker {broker.Id} is Apache Kafka or an earlier release, and cannot load records at their offsets. Upgrade it first.");
            }
        }
    }

    private HashSet<string> Select(SavedState state, List<string> conflicts)
    {
        if (conflicts.Count > 0 && !onlyAdds)
        {
            throw new MaintenanceException($"the cluster has other records in {Amounts.Names(conflicts)}, and a restore does not replace them. "
                + "Nothing was changed. Restore into a new cluster, delete these topics, or skip them with --add.");
        }

        // Records would be decoded with the schemas that the cluster has under their ids.
        if (conflicts.Contains(SchemasTopic.Name))
        {
            throw new MaintenanceException("the cluster's registry has other schemas than the file. Nothing was changed. Restore into a new cluster.");
        }

        if (conflicts.Count > 0)
        {
            context.Print($"Skip {Amounts.Names(conflicts)}, because the cluster has other records there");
        }

        return [.. state.Topics.Select(topic => topic.Name).Except(conflicts)];
    }

    private DeclarationSet Declare(SavedState state, HashSet<string> topics)
    {
        var set = new DeclarationSet();
        Dictionary<string, string> inherited = TopicDefaults.Of(state);

        // A single broker had no choice of replicas. With one copy, a cluster would lose those topics with one disk.
        bool isOfOneBroker = state.Topics.TrueForAll(topic => topic.ReplicationFactor == 1);
        foreach (SavedTopic topic in state.Topics.Where(topic => topics.Contains(topic.Name)))
        {
            Dictionary<string, string> settings = topic.Settings.UnionBy(inherited, setting => setting.Key).ToDictionary();
            if (settings.Keys.FirstOrDefault(setting => !TopicSettings.CanWork(setting, settings[setting], allowsRemoved: true)) is { } unusable)
            {
                throw new MaintenanceException($"{name}: {topic.Name} has {unusable}={settings[unusable]}, which cannot work here. "
                    + "Nothing was changed. Load the file with compat --from, which repairs that, and save it again.");
            }

            int replicas = isOfOneBroker ? DeclaredTopic.Default : topic.ReplicationFactor;
            set.Add(new DeclaredTopic(topic.Name, name) { Partitions = topic.Partitions.Count, Replicas = replicas, Configs = settings });
        }

        state.Acls.ForEach(acl => set.Add(DeclaredAcl.Of(acl, name)));
        state.Quotas.ForEach(quota => set.Add(new DeclaredQuota(StateDeclarations.RecordOf(quota), name)));
        state.Credentials.ForEach(credential => set.Add(new DeclaredUser(credential.User, name) { Credential = StateDeclarations.RecordOf(credential) }));
        return set;
    }

    /// <summary>Adds the settings that the cluster lacks.</summary>
    private async Task AddSettingsAsync(ChangeList changes, SettingOwner owner, Dictionary<string, Dictionary<string, string>> saved)
    {
        var present = await ResourceSettings.ReadAsync(context, owner, saved.Keys.Where(resource => saved[resource].Count > 0));
        IEnumerable<SettingsChange> missing = present.Select(resource => new SettingsChange(
            resource.Key,
            saved[resource.Key].ExceptBy(ResourceSettings.OwnOf(owner, resource.Value).Keys, each => each.Key).ToDictionary(each => each.Key, string? (each) => each.Value)));
        changes.AddValidated(
            missing.Where(change => change.Values.Count > 0),
            change => $"Set {string.Join(", ", change.Values.Keys)} for {ResourceSettings.NameOf(owner, change.Name)}",
            change => change.Values.Count,
            (batch, onlyValidates) => ResourceSettings.AlterAsync(context, owner, batch, onlyValidates));
    }

    /// <summary>A position that the group has in the cluster stays, because its consumers may have continued since an earlier run.</summary>
    private async Task SetPositionsAsync(SavedGroup group, List<SavedPosition> positions)
    {
        if (positions.Count == 0)
        {
            return;
        }

        GroupView view = GroupView.Named(group.Id, group.IsShareGroup ? GroupView.Share : GroupView.Classic);
        Dictionary<TopicPartition, long> present = (await context.Client.WithOffsetsAsync([view]))[0].Offsets
            .Where(each => each.Offset >= 0)
            .ToDictionary(each => each.Partition, each => each.Offset);
        List<OffsetView> saved = positions.ConvertAll(GroupPositions.ToOffset);
        if (saved.Find(each => present.GetValueOrDefault(each.Partition, each.Offset) != each.Offset) is { } other)
        {
            LeaveOut($"group {group.Id} keeps its own positions, such as {present[other.Partition]} instead of {other.Offset} in {other.Partition}");
        }

        try
        {
            if (saved.FindAll(each => !present.ContainsKey(each.Partition)) is [_, ..] missing)
            {
                await GroupOffsets.StoreAsync(context.Client, view with { Offsets = missing }, UnknownPartitions.Retry, context.Cancellation);
            }
        }
        catch (KafkaException e) when (!e.Error.IsRetriable())
        {
            LeaveOut($"the positions of group {group.Id} are left out: {e.Message.TrimEnd('.')}. Stop its members, and run the command again");
        }
    }
}
