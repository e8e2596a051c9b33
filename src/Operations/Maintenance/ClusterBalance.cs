using Compat.Client.Admin;
using Compat.Operations.Sending;

namespace Compat.Operations.Maintenance;

/// <summary>Spreads replicas and leaders over all brokers.</summary>
internal static class ClusterBalance
{
    public static async Task RunAsync(MaintenanceContext context)
    {
        ClusterSurvey survey = await ClusterSurvey.ReadAsync(context.Client, context.Cancellation);
        survey.Require(_ => true);
        var plan = new ReplicaPlan(survey.Layout, survey.Receivers);
        plan.Balance();
        if (plan.Changes is [_, ..] changes)
        {
            foreach (string line in ReplicaMover.Describe(survey, changes))
            {
                context.Print(line);
            }
        }

        foreach (BrokerLayout broker in survey.Layout.Brokers)
        {
            int replicas = plan.Placements.Count(each => each.Replicas.Contains(broker.Id));
            int leaders = plan.Placements.Count(each => each.Replicas[0] == broker.Id);
            context.Print($"Broker {broker.Id} ends with {WritePlan.Counted(replicas, "replica")}, and leads {leaders}.");
        }

        if (context.IsDryRun)
        {
            return;
        }

        var mover = new ReplicaMover(context);
        await mover.ElectAsync(await mover.MoveAsync(survey.Layout, plan));
        context.Print("The cluster is balanced.");
    }
}
