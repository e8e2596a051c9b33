using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Reading;
using Compat.Operations.Maintenance;
using Compat.Operations.Sending;
using Compat.Operations.States;
using Compat.Wire;
using Compat.Wire.Messages;

using Setting = Compat.Wire.Messages.DescribeConfigsResponse.DescribeConfigsResourceResult;

namespace Compat.Operations.Backup;

/// <summary>
/// Copies a running cluster into a state. While no transaction commits, it reads the groups' offsets and then the logs' ends. So each
/// committed transaction lies wholly before the ends, with its offsets, and no offset lies beyond them. A restore aborts the open ones.
/// </summary>
internal sealed class ClusterBackup(MaintenanceContext context)
{
    private const string MinInsyncReplicas = "min.insync.replicas";

    private readonly SavedState _state = new();
    private readonly Dictionary<TopicPartition, SavedPartition> _partitions = [];
    private readonly LogWatch _watch = new(context.Client, context.Cancellation);

    private KafkaClient Client => context.Client;

    public static string Summarize(SavedState state, long? bytes = null) =>
        $"{WritePlan.Counted(state.Topics.Count, "topic")} with {Amounts.Bytes(bytes ?? state.SegmentBytes)} of records, "
        + $"{WritePlan.Counted(state.Groups.Count, "group")} and {WritePlan.Counted(state.Acls.Count, "ACL")}";

    /// <summary>Says what a backup would have. It holds no broker and reads no record.</summary>
    public async Task<string> DescribeAsync()
    {
        ClusterSurvey survey = await SurveyAsync();
        await ReadTopicsAsync();
        await ReadGroupsAsync();
        await ReadAccessAsync();
        return Summarize(_state, BytesOf(survey));
    }

    /// <summary>Returns the state, whose segments are in the spool.</summary>
    public async Task<SavedState> CopyAsync(SegmentSpool spool)
    {
        ClusterSurvey survey = await SurveyAsync();
        var hold = new ClusterHold(context);
        LogDownload download;
        HashSet<string> compacted;
        try
        {
            await hold.BeginAsync(survey.Layout);
            await ReadTopicsAsync();
            await ReadGroupsAsync();
            AvailableOffsets logEnds = await ReadEndsAsync();
            ClusterLayout layout = await ClusterLayout.ReadAsync(Client, context.Cancellation);
            await hold.ReleaseCommitsAsync(layout);
            RequireLeaders(survey with { Layout = layout });

            Dictionary<string, List<Setting>> settings = await ReadTopicSettingsAsync();
            await ReadBoundsAsync(settings, logEnds);

            // Compaction would replace a record by one that lies beyond the noted end.
            compacted = [.. settings.Keys.Where(topic => ValueOf(settings[topic], "cleanup.policy").Contains("compact", StringComparison.Ordinal))];
            download = new LogDownload(context, spool, _watch, BytesOf(survey));
            await download.CopyAsync(_partitions.Where(each => compacted.Contains(each.Key.Topic)).ToDictionary(), hold.KeepCompactionAsync);
            await hold.EndAsync();
        }
        finally
        {
            await hold.AbandonAsync();
        }

        await ReadAccessAsync();
        await ReadOtherSettingsAsync();
        await download.CopyAsync(_partitions.Where(each => !compacted.Contains(each.Key.Topic)).ToDictionary(), () => Task.CompletedTask);
        if (await _watch.FindChangeAsync() is { } change)
        {
            throw new MaintenanceException($"{change}. No file was written. Run the command again.");
        }

        return _state;
    }

    // A coordinator without a leader would hide its groups or transactions.
    private static void RequireLeaders(ClusterSurvey survey) =>
        survey.Require(problem => problem.Code is ClusterHealth.NoController or ClusterHealth.Leaderless);

    private static string ValueOf(List<Setting> settings, string name) => settings.Find(setting => setting.Name == name)?.Value ?? "";

    private long BytesOf(ClusterSurvey survey) => _partitions.Keys.Sum(survey.Sizes.GetValueOrDefault);

    private async Task<ClusterSurvey> SurveyAsync()
    {
        ClusterSurvey survey = await ClusterSurvey.ReadAsync(Client, context.Cancellation);
        RequireLeaders(survey);
        return survey;
    }

    private async Task ReadTopicsAsync()
    {
        List<TopicMetadata> topics = await Client.DescribeTopicsAsync(null, context.Cancellation);
        foreach (TopicMetadata topic in topics.Where(topic => !topic.IsInternal).OrderBy(topic => topic.Name, StringComparer.Ordinal))
        {
            KafkaException.ThrowIfError(topic.Error, $"topic {topic.Name}");
            var saved = new SavedTopic(topic.Name, topic.Partitions.Min(partition => partition.ReplicaNodes.Count));
            foreach (TopicPartition partition in topic.TopicPartitions())
            {
                _partitions[partition] = new SavedPartition();
                saved.Partitions.Add(_partitions[partition]);
            }

            _state.Topics.Add(saved);
            _watch.NoteTopic(topic);
        }
    }

    private async Task ReadGroupsAsync()
    {
        List<GroupView> groups = await Client.WithOffsetsAsync(await Client.ListGroupViewsAsync());
        foreach (GroupView group in groups.Where(group => group.Error != ErrorCode.GroupIdNotFound))
        {
            KafkaException.ThrowIfError(group.Error, $"the offsets of group {group.Id}", group.ErrorMessage);
            List<SavedPosition> positions =
            [
                .. group.Offsets.Where(each => each.Offset >= 0 && _partitions.ContainsKey(each.Partition))
                    .Select(each => new SavedPosition(each.Partition.Topic, each.Partition.Partition, each.Offset, each.Metadata ?? "")),
            ];
            if (positions.Count > 0)
            {
                _state.Groups.Add(new SavedGroup(group.Id, group.Type == GroupView.Share) { Positions = positions });
            }
        }
    }

    /// <summary>Notes the high watermarks, and returns the logs' ends.</summary>
    private async Task<AvailableOffsets> ReadEndsAsync()
    {
        foreach ((TopicPartition partition, long end) in await _watch.ReadEndsAsync(_partitions.Keys, readCommitted: false))
        {
            _partitions[partition].End = end;
        }

        return await AvailableOffsets.ReadLogEndsAsync(Client, _partitions.Keys, context.Cancellation);
    }

    private async Task<Dictionary<string, List<Setting>>> ReadTopicSettingsAsync()
    {
        Dictionary<string, List<Setting>> settings = await ResourceSettings.ReadAsync(context, SettingOwner.Topic, _state.Topics.Select(topic => topic.Name));
        foreach (SavedTopic topic in _state.Topics.Where(topic => settings.ContainsKey(topic.Name)))
        {
            topic.Settings = ResourceSettings.OwnOf(SettingOwner.Topic, settings[topic.Name]);
            foreach (Setting inherited in settings[topic.Name].Where(each => !topic.Settings.ContainsKey(each.Name) && BrokerDefaults.IsKept(each.Name, each.Value ?? "")))
            {
                _state.TopicDefaults ??= [];
                _state.TopicDefaults[inherited.Name] = inherited.Value!;
            }
        }

        return settings;
    }

    private async Task ReadBoundsAsync(Dictionary<string, List<Setting>> settings, AvailableOffsets logEnds)
    {
        // Consumers see the end of such a topic before its newest records. The download waits until those are due.
        HashSet<string> delayed = [.. settings.Keys.Where(topic => ValueOf(settings[topic], "delivery.delay.ms") is not ("" or "0"))];
        Dictionary<TopicPartition, long> starts = await Client.RequireOffsetsAsync(_partitions.Keys, OffsetRequests.Earliest, cancellation: context.Cancellation);
        foreach ((TopicPartition partition, SavedPartition saved) in _partitions)
        {
            if (delayed.Contains(partition.Topic))
            {
                saved.End = logEnds.Offsets.TryGetValue(partition, out long end) ? end : throw logEnds.Failures[partition];
            }

            saved.Start = Math.Min(starts[partition], saved.End);
        }

        // A client may commit any number.
        foreach (SavedGroup group in _state.Groups)
        {
            group.Positions = group.Positions.ConvertAll(each => each with { Offset = Math.Min(each.Offset, _partitions[new(each.Topic, each.Partition)].End) });
        }
    }

    private async Task ReadAccessAsync()
    {
        _state.Acls = await AccessState.ReadAclsAsync(context) ?? [];
        _state.Quotas = await AccessState.ReadQuotasAsync(context);
    }

    private async Task ReadOtherSettingsAsync()
    {
        _state.ClusterSettings = ResourceSettings.OwnOf(SettingOwner.Broker, (await ResourceSettings.ReadAsync(context, SettingOwner.Broker, [""]))[""]);

        // A new cluster chooses it by its own size.
        _state.ClusterSettings.Remove(MinInsyncReplicas);

        var request = new ListConfigResourcesRequest { ResourceTypes = [(sbyte)SettingOwner.Group] };
        ListConfigResourcesResponse listed = await Client.SendAsync(Destination.Any, request, context.Cancellation);
        KafkaException.ThrowIfError(listed.ErrorCode, "the groups with settings");
        Dictionary<string, SavedGroup> known = _state.Groups.ToDictionary(group => group.Id);
        foreach ((string id, List<Setting> settings) in await ResourceSettings.ReadAsync(context, SettingOwner.Group, listed.ConfigResources.Select(each => each.ResourceName)))
        {
            if (!known.TryGetValue(id, out SavedGroup? group))
            {
                group = new SavedGroup(id);
                _state.Groups.Add(group);
            }

            group.Settings = ResourceSettings.OwnOf(SettingOwner.Group, settings);
        }
    }
}
