using System.Collections.Immutable;
using System.Globalization;
using Compat.Brokers.Clients;
using Compat.Brokers.Configuration.Resources;
using Compat.Replication.Metadata;
using Compat.Seeding.Sources;
using Compat.Wire.Messages;

namespace Compat.Seeding.Declarations;

/// <summary>Creates the missing topics as far as this cluster can have them, and reports how the others differ.</summary>
internal sealed class TopicApplier
{
    private const string MinInsyncReplicas = "min.insync.replicas";
    private const string RetentionMs = "retention.ms";
    private const string Unlimited = "-1";

    /// <summary>How long a first start waits for brokers of other processes.</summary>
    private static readonly TimeSpan WaitForOthers = TimeSpan.FromSeconds(5);

    private readonly List<Plan> _plans = [];
    private readonly SeedContext _context;

    public TopicApplier(IEnumerable<DeclaredTopic> topics, SeedContext context)
    {
        _context = context;
        foreach (DeclaredTopic topic in topics)
        {
            var plan = new Plan(topic);
            foreach ((string name, string value) in topic.Configs)
            {
                if (CanWork(name, value, topic.IsFromState, context))
                {
                    plan.Configs[name] = value;
                }
            }

            if (plan.Configs.Count > 0 && ResourceConfigChange.CheckTopic(plan.Configs, context.Config) is { } problem)
            {
                throw new SeedException($"{topic.Origin}: {topic.Name}: {problem.Message}");
            }

            _plans.Add(plan);
        }
    }

    /// <inheritdoc cref="DeclarationSet.FilledTopics"/>
    public HashSet<string> FilledTopics { get; init; } = [];

    /// <summary>The topics that keep their records, unless a declaration or the broker names a retention. No later start would load them again.</summary>
    public HashSet<string> KeptTopics { get; init; } = [];

    /// <summary>Reports the settings that a new topic does not get.</summary>
    public static void ReportUnusable(string origin, string topic, IReadOnlyDictionary<string, string> settings, bool isFromState, SeedContext context)
    {
        string names = string.Join(", ", settings.Keys.Where(name => !CanWork(name, settings[name], isFromState, context)));
        if (names.Length > 0)
        {
            context.LeaveOut($"{origin}: {topic} is created without settings that cannot work on this broker: {names}");
        }
    }

    public async Task ApplyAsync(SeedTarget target, Dictionary<string, string> newClusterSettings, CancellationToken cancellation)
    {
        MetadataImage image = target.Image;
        List<Plan> missing = _plans.FindAll(plan => !image.Topics.ByName.ContainsKey(plan.Topic.Name));
        if (missing.Count > 0)
        {
            await WaitForBrokersAsync(target, cancellation);
        }

        Inherit(missing.FindAll(plan => plan.Topic.Inherited.Count > 0), image, newClusterSettings);
        KeepRecords(missing.FindAll(plan => KeptTopics.Contains(plan.Topic.Name) && !plan.Topic.IsFromState), image, newClusterSettings);
        int brokers = Math.Max(ActiveBrokers(target.Image), _context.Brokers);
        foreach (Plan plan in _plans)
        {
            if (image.Topics.TryGet(plan.Topic.Name, out TopicImage? existing))
            {
                Compare(plan, existing, image.Configs.Of(ConfigResource.Topic(existing.Name)), brokers);
            }
            else
            {
                Adapt(plan, brokers);
            }
        }

        long nowMs = target.Brokers[0].Options.Time.GetUtcNow().ToUnixTimeMilliseconds();
        Dictionary<string, Plan> byName = missing.ToDictionary(plan => plan.Topic.Name);
        await Batches.SendAsync<Plan, CreateTopicsResponse>(
            target,
            missing,
            plan => 1 + plan.Configs.Count + (plan.Topic.Partitions > 0 ? plan.Topic.Partitions : _context.Config.Topics.DefaultPartitions),
            batch => new CreateTopicsRequest { Topics = [.. batch.Select(plan => Describe(plan, brokers, nowMs))] },
            (_, response) => response.Topics.Exists(result => Batches.MustRepeat(result.ErrorCode, result.ErrorMessage, byName[result.Name].Topic.Origin)),
            isApplied: null,
            cancellation);

        // Another process may have created some of them, so the last topic does not stand for all.
        await target.WaitUntilAsync(latest => missing.TrueForAll(plan => latest.Topics.ByName.ContainsKey(plan.Topic.Name)), cancellation);
    }

    // A state keeps every setting that these brokers accept. The controller of a larger cluster may be Kafka 4.
    private static bool CanWork(string name, string value, bool isFromState, SeedContext context) =>
        TopicSettings.CanWork(name, value, allowsRemoved: isFromState && context.IsWholeCluster && context.Config.Network.ServesLegacyRequests);

    private static int ActiveBrokers(MetadataImage image) => image.Cluster.Brokers.Values.Count(broker => broker.IsActive && broker.TakesReplicas);

    private CreateTopicsRequest.CreatableTopic Describe(Plan plan, int brokers, long nowMs) =>
        plan.Topic.ToCreatable(plan.Configs, brokers, loadedAtMs: FilledTopics.Contains(plan.Topic.Name) ? nowMs : 0);

    /// <summary>Nodes that start together should all get partitions. The number of voters is the only hint at how many there are.</summary>
    private async Task WaitForBrokersAsync(SeedTarget target, CancellationToken cancellation)
    {
        int replicas = _plans.Max(plan => plan.Topic.Replicas > 0 ? plan.Topic.Replicas : _context.Config.Topics.DefaultReplicationFactor);
        int expected = _context.IsWholeCluster ? _context.Brokers : Math.Min(_context.Config.Quorum.Voters.Count, replicas);
        using var timeout = new CancellationTokenSource(WaitForOthers, _context.Time);
        using var wait = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellation);
        await ((Task)target.Hosts[0].Metadata.WaitUntilAsync(image => ActiveBrokers(image) >= expected, wait.Token).AsTask()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellation.ThrowIfCancellationRequested();
    }

    /// <summary>The lower min.insync.replicas that a topic gets; null if it keeps its own. A cluster that may grow keeps it, because leaders cap it anyway.</summary>
    private string? ReducedMinimum(Plan plan, int brokers) =>
        _context.IsWholeCluster && int.TryParse(plan.Configs.GetValueOrDefault(MinInsyncReplicas), CultureInfo.InvariantCulture, out int minimum) && minimum > brokers
            ? brokers.ToString(CultureInfo.InvariantCulture)
            : null;

    private void KeepRecords(List<Plan> plans, MetadataImage image, Dictionary<string, string> newClusterSettings)
    {
        const string Policy = "cleanup.policy";
        if (plans.Count == 0)
        {
            return;
        }

        Dictionary<string, string> defaults = TopicDefaults.Of(_context.Config, image, newClusterSettings);
        foreach (Plan plan in plans)
        {
            bool isOnlyCompacted = (plan.Configs.GetValueOrDefault(Policy) ?? defaults.GetValueOrDefault(Policy)) == "compact";
            if (!isOnlyCompacted && !defaults.ContainsKey(RetentionMs))
            {
                plan.Configs.TryAdd(RetentionMs, Unlimited);
            }
        }
    }

    private void Inherit(List<Plan> plans, MetadataImage image, Dictionary<string, string> newClusterSettings)
    {
        if (plans.Count == 0)
        {
            return;
        }

        Dictionary<string, string> defaults = TopicDefaults.Of(_context.Config, image, newClusterSettings);
        SortedSet<string> added = new(StringComparer.Ordinal);
        foreach (Plan plan in plans)
        {
            foreach ((string name, string value) in plan.Topic.Inherited)
            {
                bool isDefault = defaults.TryGetValue(name, out string? present) && TopicSettings.IsSame(name, present, value);
                if (!isDefault && plan.Configs.TryAdd(name, value))
                {
                    added.Add($"{name}={value}");
                }
            }
        }

        if (added.Count > 0)
        {
            _context.Inform($"These defaults of a state's brokers became settings of its topics: {string.Join(", ", added)}");
        }
    }

    private void Adapt(Plan plan, int brokers)
    {
        DeclaredTopic topic = plan.Topic;
        ReportUnusable(topic.Origin, topic.Name, topic.Configs, topic.IsFromState, _context);

        List<string> changes = [];
        if (topic.Replicas > brokers)
        {
            changes.Add($"{Wording.Count(brokers, "replica")} instead of {topic.Replicas}");
        }

        if (ReducedMinimum(plan, brokers) is { } minimum)
        {
            changes.Add($"{MinInsyncReplicas}={minimum} instead of {plan.Configs[MinInsyncReplicas]}");
            plan.Configs[MinInsyncReplicas] = minimum;
        }

        if (changes.Count > 0)
        {
            _context.Inform($"{topic.Origin}: {topic.Name} gets {string.Join(" and ", changes)}, because the cluster has {Wording.Count(brokers, "broker")}");
        }
    }

    private void Compare(Plan plan, TopicImage existing, ImmutableSortedDictionary<string, string> configs, int brokers)
    {
        DeclaredTopic topic = plan.Topic;
        if (topic.IsImplied)
        {
            return;
        }

        List<string> differences = [];
        if (topic.Partitions > 0 && topic.Partitions != existing.Partitions.Length)
        {
            differences.Add($"{Wording.Count(existing.Partitions.Length, "partition")} (declared: {topic.Partitions})");
        }

        PartitionRegistration first = existing.Partitions[0];
        if (topic.Replicas > 0 && topic.Replicas != first.TargetReplicationFactor && topic.Replicas != first.Replicas.Length && Math.Min(topic.Replicas, brokers) != first.Replicas.Length)
        {
            differences.Add($"{Wording.Count(first.Replicas.Length, "replica")} (declared: {topic.Replicas})");
        }

        foreach ((string name, string declared) in plan.Configs)
        {
            if (!configs.TryGetValue(name, out string? value))
            {
                differences.Add($"no {name} (declared: {declared})");
            }
            else if (!TopicSettings.IsSame(name, value, declared) && !(name == MinInsyncReplicas && value == ReducedMinimum(plan, brokers)))
            {
                differences.Add($"{name}={value} (declared: {declared})");
            }
        }

        differences.AddRange(configs.Keys
            .Where(name => !plan.Configs.ContainsKey(name) && topic.Inherited.GetValueOrDefault(name) != configs[name])
            .Where(name => name != RetentionMs || configs[name] != Unlimited || !KeptTopics.Contains(topic.Name))
            .Select(name => $"{name}={configs[name]} (not declared)"));
        if (differences.Count > 0)
        {
            _context.Warn($"{topic.Origin}: {topic.Name} exists and stays as it is, with {string.Join(", ", differences)}");
        }
    }

    private sealed class Plan(DeclaredTopic topic)
    {
        public DeclaredTopic Topic => topic;

        /// <summary>The settings that work here.</summary>
        public Dictionary<string, string> Configs { get; } = [];
    }
}
