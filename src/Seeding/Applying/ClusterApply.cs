using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Sources;
using Compat.Client.Admin;
using Compat.Operations.Maintenance;
using Compat.Operations.Sending;
using Compat.Platform.Files;
using Compat.Platform.Processes;
using Compat.Replication.Metadata;
using Compat.Seeding.Declarations;
using Compat.Seeding.Sources;
using Compat.Seeding.Start;
using Compat.Wire;
using Microsoft.Extensions.Logging.Abstractions;

namespace Compat.Seeding.Applying;

/// <summary><c>compat apply</c>: brings a running cluster to what the seed's files declare.</summary>
public static class ClusterApply
{
    /// <summary>Checks everything, and then makes the changes.</summary>
    /// <exception cref="MaintenanceException">A file is invalid, or a change is refused.</exception>
    public static async Task RunAsync(MaintenanceContext context, ApplyOptions options)
    {
        DeclarationSet set = Read(context, options);
        ClusterLayout layout = await ClusterLayout.ReadAsync(context.Client, context.Cancellation);
        var survey = new ClusterSurvey(layout, new Dictionary<TopicPartition, long>(), new HashSet<int>());
        survey.Require(problem => problem.Code == ClusterHealth.NoController);

        var changes = new ChangeList(context);
        var topics = new TopicChanges(context, layout, changes) { MayDeleteRecords = options.MayDeleteRecords };
        var access = new AccessChanges(context, set, changes) { DeletedUsers = options.DeletedUsers };
        await topics.AddAsync(set.Topics);
        if (!await access.AddAsync())
        {
            throw new MaintenanceException(
                $"{set.Acls.First().Origin}: the cluster has no authorizer, so it takes no ACLs. Start its nodes with authorizer.class.name={BrokerConfig.AuthorizerClass}.");
        }

        topics.AddDeletions(options.DeletedTopics);
        Dictionary<string, int> factors = topics.FindFactors(set.Topics);
        if (factors.Count > 0)
        {
            // This refuses before the first change if too few brokers run.
            await PlanReplicasAsync(context, factors);
        }

        await changes.RunAsync();
        foreach ((string topic, int factor) in factors)
        {
            context.Print($"Give {topic} {WritePlan.Counted(factor, "replica")}");
        }

        if (!context.IsDryRun)
        {
            await MoveReplicasAsync(context, layout, set, factors);
        }

        context.Print(Summarize(changes.Count + factors.Count, access.RepeatedPasswords, context.IsDryRun));
    }

    private static string Summarize(int changes, int passwords, bool isDryRun)
    {
        string result = (changes, isDryRun) switch
        {
            (0, _) => "Nothing needs to change.",
            (_, true) => $"The plan has {WritePlan.Counted(changes, "change")}.",
            _ => $"Made {WritePlan.Counted(changes, "change")}.",
        };
        return passwords == 0 ? result : $"{result} A cluster does not reveal passwords, so each run sets those of {WritePlan.Counted(passwords, "existing user")} again.";
    }

    private static async Task<(ClusterLayout Layout, ReplicaPlan Plan)> PlanReplicasAsync(MaintenanceContext context, Dictionary<string, int> factors)
    {
        ClusterSurvey survey = await ClusterSurvey.ReadAsync(context.Client, context.Cancellation);
        var plan = new ReplicaPlan(survey.Layout, survey.Receivers);
        plan.Resize(factors);
        return (survey.Layout, plan);
    }

    /// <summary>It also finishes the moves of an interrupted run.</summary>
    private static async Task MoveReplicasAsync(MaintenanceContext context, ClusterLayout before, DeclarationSet set, Dictionary<string, int> factors)
    {
        if (factors.Count > 0 || before.Partitions.Any(each => each.IsMoving && set.Find(each.Partition.Topic) is not null))
        {
            // The plan is made again, because a topic may have new partitions.
            (ClusterLayout layout, ReplicaPlan plan) = await PlanReplicasAsync(context, factors);
            await new ReplicaMover(context).MoveAsync(layout, plan);
        }
        else if (!before.Partitions.Any(each => each.IsMoving))
        {
            await MoveThrottle.ClearAsync(context, before with { Partitions = [.. before.Partitions.Where(each => set.Find(each.Partition.Topic) is not null)] });
        }
    }

    private static DeclarationSet Read(MaintenanceContext context, ApplyOptions options)
    {
        DeclarationSet set;
        try
        {
            set = ReadFiles(context, options.Paths);
        }
        catch (SeedException e)
        {
            throw new MaintenanceException(e.Message);
        }

        foreach (DeclaredTopic topic in set.Topics)
        {
            foreach (string name in topic.Configs.Keys.Where(name => !TopicSettings.CanWork(name, topic.Configs[name])).ToList())
            {
                context.Report($"warning: {topic.Origin}: {topic.Name} does not get {name}, which cannot work on this broker");
                topic.Configs.Remove(name);
            }
        }

        if (options.DeletedTopics.FirstOrDefault(name => set.Find(name) is not null || TopicName.IsInternal(name)) is { } kept)
        {
            throw new MaintenanceException($"--delete-topic {kept} names a declared or internal topic. Remove it from the files first.");
        }

        foreach (string user in options.DeletedUsers.Distinct())
        {
            if (!set.Principals.Add($"User:{user}") || set.Acls.Any(acl => acl.Rule.Principal == $"User:{user}"))
            {
                throw new MaintenanceException($"--delete-user {user} names a declared user. Remove it from the files first.");
            }

            set.QuotaUsers.Add(user);
        }

        return set;
    }

    private static DeclarationSet ReadFiles(MaintenanceContext context, IReadOnlyList<string> paths)
    {
        BrokerConfig defaults = BrokerConfig.Load(new ConfigInputs { Host = HostMachine.DetectProfile(new Dictionary<string, string>()) });
        var seed = new SeedContext(defaults, Brokers: 1, IsWholeCluster: false, new SettingFiles(), context.Client.Time, NullLogger.Instance) { IsRemote = true };
        var files = new SeedFiles(paths);
        DeclarationSet set = DeclarationFiles.Read(files.Found, seed, context.Cancellation);
        files.Apply(set.Files);
        if (paths.Count > 0 && !files.Found.Exists(file => file.Kind == SeedKind.Declarations))
        {
            throw new MaintenanceException($"{string.Join(", ", paths)} has no declarations. Use compat send for records, and compat restore for a state.");
        }

        foreach (string warning in seed.Warnings.ToList().Append(files.Warning).OfType<string>())
        {
            context.Report($"warning: {warning}");
        }

        if (files.Found.FindAll(file => file.Kind != SeedKind.Declarations) is [_, ..] others)
        {
            context.Report($"warning: only declarations are applied, and not {SeedText.List(others.ConvertAll(file => file.Path), max: 10)}");
        }

        return set;
    }
}
