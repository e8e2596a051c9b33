using System.Globalization;
using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Operations.Maintenance;
using Compat.Operations.Sending;
using Compat.Seeding.Declarations;
using Compat.Text.Settings;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Seeding.Applying;

/// <summary>Compares declared topics with those of a running cluster.</summary>
internal sealed class TopicChanges(MaintenanceContext context, ClusterLayout layout, ChangeList changes)
{
    private const string Policy = "cleanup.policy";

    private readonly ILookup<string, PartitionLayout> _existing = layout.Partitions.ToLookup(each => each.Partition.Topic);

    /// <summary>Whether a restore fills the topics. An existing one then keeps its own settings and its further partitions.</summary>
    public bool IsRestore { get; init; }

    /// <summary>Whether a changed setting may remove existing records.</summary>
    public bool MayDeleteRecords { get; init; }

    /// <summary>Whether a setting's new value can remove records that the present one keeps. Null is the default, which may be anything.</summary>
    public static bool RemovesMore(string name, string present, string? wanted) => name switch
    {
        "retention.ms" or "retention.bytes" => wanted is null || LimitOf(wanted) < LimitOf(present),
        Policy => wanted is null || ConfigText.SplitList(wanted).Except(ConfigText.SplitList(present)).Any(),
        _ => false,
    };

    /// <summary>Adds the creations, the new partitions and the changed settings.</summary>
    /// <exception cref="MaintenanceException">A declaration cannot be reached, or only by deleting records.</exception>
    public async Task AddAsync(IReadOnlyCollection<DeclaredTopic> topics)
    {
        List<DeclaredTopic> present = [.. topics.Where(topic => _existing.Contains(topic.Name))];
        foreach (DeclaredTopic topic in present.Where(topic => topic.Partitions > 0 && topic.Partitions < PartitionsOf(topic)))
        {
            string problem = $"{topic.Origin}: {topic.Name} has {PartitionsOf(topic)} partitions instead of {topic.Partitions}, and cannot lose any.";
            if (!IsRestore)
            {
                throw new MaintenanceException($"{problem} Declare {PartitionsOf(topic)}, or delete the topic first.");
            }

            context.Report($"warning: {problem} A key's new records may go to another partition than its saved ones.");
        }

        changes.AddValidated(topics.Where(topic => !_existing.Contains(topic.Name)), DescribeCreation, topic => 1 + topic.Configs.Count + Math.Max(topic.Partitions, 10), CreateAsync);
        changes.AddValidated(
            present.Where(topic => topic.Partitions > PartitionsOf(topic)),
            topic => $"Raise the partitions of {topic.Name} from {PartitionsOf(topic)} to {topic.Partitions}",
            topic => topic.Partitions,
            AddPartitionsAsync);
        changes.AddValidated(
            await CompareSettingsAsync(present),
            change => $"Change {change.Name}: {string.Join(", ", change.Values.Select(each => each.Value is null ? $"remove {each.Key}" : $"{each.Key}={each.Value}"))}",
            change => change.Values.Count,
            (batch, onlyValidates) => ResourceSettings.AlterAsync(context, SettingOwner.Topic, batch, onlyValidates));
    }

    /// <summary>The existing topics that need another number of replicas. As at a start, a topic gets no more than there are brokers.</summary>
    public Dictionary<string, int> FindFactors(IEnumerable<DeclaredTopic> topics) => topics
        .Where(topic => topic.Replicas > 0 && _existing[topic.Name].Select(each => each.Target.Count()).Any(count => count > topic.Replicas || count < FactorOf(topic)))
        .ToDictionary(topic => topic.Name, FactorOf);

    public void AddDeletions(IEnumerable<string> names) => changes.Add(names.Distinct().Where(_existing.Contains), name => $"Delete the topic {name}", _ => 1, async batch =>
    {
        foreach (DeleteTopicsResponse.DeletableTopicResult result in await context.Client.DeleteTopicsAsync(batch, context.Cancellation))
        {
            KafkaException.ThrowIfError(result.ErrorCode, $"the topic {result.Name} cannot be deleted", result.ErrorMessage);
        }
    });

    private static long LimitOf(string text) => long.TryParse(text, CultureInfo.InvariantCulture, out long limit) && limit >= 0 ? limit : long.MaxValue;

    private int PartitionsOf(DeclaredTopic topic) => _existing[topic.Name].Count();

    private int FactorOf(DeclaredTopic topic) => Math.Min(topic.Replicas, layout.Brokers.Count);

    private string DescribeCreation(DeclaredTopic topic)
    {
        int brokers = layout.Running.Count();
        string partitions = topic.Partitions > 0 ? $" with {WritePlan.Counted(topic.Partitions, "partition")}" : "";
        string replicas = topic.Replicas > brokers ? $". It gets {brokers} of its {topic.Replicas} replicas now, and the others when brokers join" : "";
        return $"Create the topic {topic.Name}{partitions}{replicas}";
    }

    private async Task CreateAsync(List<DeclaredTopic> topics, bool onlyValidates)
    {
        long loadedAtMs = IsRestore ? context.Client.Time.GetUtcNow().ToUnixTimeMilliseconds() : 0;
        CreateTopicsResponse response = await changes.AskControllerAsync(new CreateTopicsRequest
        {
            Topics = topics.ConvertAll(topic => topic.ToCreatable(topic.Configs, layout.Running.Count(), loadedAtMs)),
            TimeoutMs = context.Client.RequestTimeoutMs,
            ValidateOnly = onlyValidates,
        });
        response.Topics.ForEach(result => KafkaException.ThrowIfError(result.ErrorCode, $"the topic {result.Name} cannot be created", result.ErrorMessage));
    }

    private async Task AddPartitionsAsync(List<DeclaredTopic> topics, bool onlyValidates)
    {
        CreatePartitionsResponse response = await changes.AskControllerAsync(new CreatePartitionsRequest
        {
            Topics = topics.ConvertAll(topic => new CreatePartitionsRequest.CreatePartitionsTopic { Name = topic.Name, Count = topic.Partitions, Assignments = null }),
            TimeoutMs = context.Client.RequestTimeoutMs,
            ValidateOnly = onlyValidates,
        });
        response.Results.ForEach(result => KafkaException.ThrowIfError(result.ErrorCode, $"the topic {result.Name} cannot get more partitions", result.ErrorMessage));
    }

    private async Task<List<SettingsChange>> CompareSettingsAsync(List<DeclaredTopic> topics)
    {
        var settings = await ResourceSettings.ReadAsync(context, SettingOwner.Topic, topics.Select(topic => topic.Name));
        List<SettingsChange> found = [];
        foreach (DeclaredTopic topic in topics.Where(topic => settings.ContainsKey(topic.Name)))
        {
            Dictionary<string, string?> values = Compare(topic, ResourceSettings.OwnOf(SettingOwner.Topic, settings[topic.Name]));
            var removing = settings[topic.Name].Find(each => values.TryGetValue(each.Name, out string? wanted) && RemovesMore(each.Name, each.Value ?? "", wanted));
            if (removing is not null && !IsRestore && !MayDeleteRecords && await HasRecordsAsync(topic))
            {
                throw new MaintenanceException($"{topic.Origin}: {topic.Name} has {removing.Name}={removing.Value}, and {values[removing.Name] ?? "the default"} "
                    + "can delete its records. Declare the present value, or add --delete-records.");
            }

            if (values.Count > 0)
            {
                found.Add(new SettingsChange(topic.Name, values));
            }
        }

        return found;
    }

    private Dictionary<string, string?> Compare(DeclaredTopic topic, Dictionary<string, string> own)
    {
        Dictionary<string, string?> values = own.Keys.Where(name => !IsRestore && !topic.Configs.ContainsKey(name)).ToDictionary(name => name, string? (_) => null);
        foreach ((string name, string wanted) in topic.Configs)
        {
            if (own.TryGetValue(name, out string? present) && TopicSettings.IsSame(name, present, wanted))
            {
                continue;
            }

            if (IsRestore && present is not null)
            {
                context.Report($"warning: {topic.Name} keeps {name}={present} instead of the saved {wanted}");
                continue;
            }

            values[name] = wanted;
        }

        return values;
    }

    private async Task<bool> HasRecordsAsync(DeclaredTopic topic)
    {
        IEnumerable<TopicPartition> partitions = _existing[topic.Name].Select(each => each.Partition);
        AvailableOffsets ends = await AvailableOffsets.ReadLogEndsAsync(context.Client, partitions, context.Cancellation);
        return ends.Failures.Count > 0 || ends.Offsets.Values.Any(end => end > 0);
    }
}
