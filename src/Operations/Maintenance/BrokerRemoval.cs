using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Operations.Maintenance;

/// <summary>Moves all replicas off some brokers, and then unregisters them.</summary>
/// <param name="context">The cluster.</param>
/// <param name="named">The brokers to remove. Each must be part of the cluster.</param>
/// <param name="above">All brokers with a higher id are removed too; null for none.</param>
internal sealed class BrokerRemoval(MaintenanceContext context, IReadOnlyList<int> named, int? above)
{
    // A new topic can get a replica on a broker until that is unregistered.
    private const int MaxRounds = 10;

    public async Task RunAsync()
    {
        ClusterSurvey survey = await ClusterSurvey.ReadAsync(context.Client, context.Cancellation);
        List<int> leaving = Select(survey.Layout);
        if (leaving.Count == 0)
        {
            context.Print($"The cluster has no broker above {above}.");
            return;
        }

        for (int round = 0; round < MaxRounds; round++)
        {
            ReplicaPlan plan = Plan(survey, leaving);
            if (context.IsDryRun)
            {
                context.Print($"The plan unregisters {NameOf(leaving)}.");
                return;
            }

            ClusterLayout layout = await new ReplicaMover(context).MoveAsync(survey.Layout, plan);
            if (!HasReplicas(layout, leaving))
            {
                await UnregisterAsync(layout, leaving);
            }

            survey = await ClusterSurvey.ReadAsync(context.Client, context.Cancellation);
            if (!HasReplicas(survey.Layout, leaving) && !survey.Layout.Brokers.Any(broker => leaving.Contains(broker.Id)))
            {
                PrintResult(survey.Layout, leaving);
                return;
            }
        }

        throw new MaintenanceException($"new topics keep getting replicas on {NameOf(leaving)}. Run this command again when fewer topics are created.");
    }

    private static bool HasReplicas(ClusterLayout layout, List<int> brokers) => layout.Partitions.Any(each => each.Replicas.Any(brokers.Contains));

    private static string NameOf(List<int> brokers) => $"{(brokers.Count == 1 ? "broker" : "brokers")} {string.Join(", ", brokers)}";

    private static void CheckQuorum(ClusterLayout layout, List<int> leaving)
    {
        IReadOnlyList<int> voters = layout.Quorum!.Voters;
        int remaining = voters.Except(leaving).Except(new ClusterHealth(layout).NodesDown).Count();
        if (voters.Any(leaving.Contains) && remaining <= voters.Count / 2)
        {
            throw new MaintenanceException(
                $"only {remaining} of the {voters.Count} controllers would run without {NameOf(leaving)}, and a cluster needs a majority. Remove other brokers.");
        }
    }

    private List<int> Select(ClusterLayout layout)
    {
        SortedSet<int> known = [.. layout.Brokers.Select(broker => broker.Id), .. layout.Partitions.SelectMany(each => each.Replicas)];
        if (named.Except(known).ToList() is [_, ..] unknown)
        {
            throw new MaintenanceException($"the cluster has no {NameOf(unknown)}. It has {NameOf([.. known])}.");
        }

        return [.. known.Where(id => id > above || named.Contains(id))];
    }

    private ReplicaPlan Plan(ClusterSurvey survey, List<int> leaving)
    {
        ClusterLayout layout = survey.Layout;
        survey.Require(_ => layout.Quorum is null);
        if (layout.Running.All(broker => leaving.Contains(broker.Id)))
        {
            throw new MaintenanceException($"no running broker would remain without {NameOf(leaving)}. Start another broker first.");
        }

        if (layout.Partitions.FirstOrDefault(each => each.Leader < 0 && each.Replicas.Any(leaving.Contains)) is { } offline)
        {
            throw new MaintenanceException($"{offline.Partition} has no leader to copy from. Start {NameOf([.. offline.Replicas])}, or delete the topic.");
        }

        CheckQuorum(layout, leaving);
        var plan = new ReplicaPlan(layout, survey.Receivers);
        plan.Empty(leaving);
        foreach (string line in plan.Changes is [_, ..] changes ? ReplicaMover.Describe(survey, changes) : [])
        {
            context.Print(line);
        }

        return plan;
    }

    private async Task UnregisterAsync(ClusterLayout layout, List<int> leaving)
    {
        foreach (int id in layout.Brokers.Select(broker => broker.Id).Intersect(leaving))
        {
            UnregisterBrokerResponse response = await context.Client.SendAsync(Destination.Controller, new UnregisterBrokerRequest { BrokerId = id }, context.Cancellation);
            if (response.ErrorCode != ErrorCode.BrokerIdNotRegistered)
            {
                KafkaException.ThrowIfError(response.ErrorCode, $"broker {id} cannot be unregistered", response.ErrorMessage);
            }
        }

        // The broker that answers next may not have the change yet.
        await context.PauseAsync();
    }

    private void PrintResult(ClusterLayout layout, List<int> leaving)
    {
        foreach (int id in leaving)
        {
            context.Print(layout.Quorum?.Voters.Contains(id) == true
                ? $"Broker {id} is removed, but its node is still a voter. Restart it with process.roles=controller, "
                    + "or take it out with compat metadata-quorum remove-controller and stop it."
                : $"Broker {id} is removed. Stop it, because a restart would register it again.");
        }
    }
}
