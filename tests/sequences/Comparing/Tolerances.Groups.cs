namespace Compat.Sequences.Tests;

internal static partial class Tolerances
{
    private static bool MemberOfAMissingGroupRejoins(Difference d) => d.Errors is ("GROUP_ID_NOT_FOUND", "UNKNOWN_MEMBER_ID");

    private static bool StaticMemberMayRepeatItsJoin(Difference d) => d.Errors is ("UNRELEASED_INSTANCE_ID", None)
        && d.Earlier("advance").Any(step => step.Arguments["member"] == d.Arguments["member"] && step.Arguments["lost"].IsTrue && step.Answer["error"].Text == None);

    private static bool StaticMemberWithOtherTopicsRebalances(Difference d)
    {
        string member = d.Arguments["member"].Text!;
        List<Json> changes = d.Earlier("start", "subscribe").ConvertAll(step => step.Arguments);
        var instances = changes.Where(change => change["member"].Text == member).Select(change => change["instance"]).Where(instance => !instance.IsNull);
        var users = changes.Where(change => instances.Contains(change["instance"])).Select(change => change["member"]);
        var subscriptions = changes.Where(change => users.Contains(change["member"])).Select(change => change["topics"]).Distinct();
        return d.Kafka["request"].Text == "JoinGroup" && d.Fields is [var only] && only == member
            && d.Kafka[member].Has("assignor") && !d.Ours[member].Has("error") && subscriptions.Count() > 1;
    }

    private static bool UnconfirmedPartitionStaysWithItsMember(Difference d)
    {
        Json previous = d.Earlier("advance").FindLast(step => step.Arguments["member"] == d.Arguments["member"]).Arguments;
        return d.Fields is ["assigned"] && d.Ours["assigned"].Items.ToHashSet().IsProperSupersetOf(d.Kafka["assigned"].Items)
            && (d.Arguments["busy"].IsTrue || previous["lost"].IsTrue);
    }

    private static bool KafkaFailsInternally(Difference d)
    {
        return Fails(d.Kafka) && !Fails(d.Ours);

        static bool Fails(Json answer) => answer.ToString().Contains("UNKNOWN_SERVER_ERROR", StringComparison.Ordinal);
    }

    private static bool OtherOfTwoRefusals(Difference d) => d.Errors is ("OFFSET_METADATA_TOO_LARGE", "STALE_MEMBER_EPOCH" or "ILLEGAL_GENERATION");

    private static bool OtherLeader(Difference d)
    {
        return d.Fields.Length == 2 && Roles(d.Ours).Length == 2 && Roles(d.Kafka).SequenceEqual(Roles(d.Ours));

        string[] Roles(Json answer) =>
            d.Fields.Select(name => answer[name]).Where(join => join.Has("leads")).Select(join => $"{join["leads"]} {join["members"]} {join["assignor"]}").Sorted();
    }

    private static bool MixedGroupRebalancesSooner(Difference d)
    {
        if (d.FamilyName != "migration" || !(d.Follows("grow", "recreate", "restart") || MembersOfBothProtocols(d).Any()))
        {
            return false;
        }

        if (d.Step.Name == "describe")
        {
            return d.Fields is ["listed", "state"] && d.Kafka["state"].Text == "Stable" && d.Ours["state"].Text == "Reconciling";
        }

        string member = d.Arguments["member"].Text!;
        return d.Fields.Length == 1 && ErrorOf(d.Kafka) == None && ErrorOf(d.Ours) == "REBALANCE_IN_PROGRESS";

        string ErrorOf(Json answer) => (answer.Has(member) ? answer[member] : answer)["error"].Text ?? None;
    }

    private static bool UpgradedGroupIsAssignedAgain(Difference d) =>
        d.Fields is ["assigned"] && d.Kafka["request"].Text == "first heartbeat" && MembersOfBothProtocols(d).Contains(d.Arguments["member"]);

    private static bool DescriptionOfADowngradedGroup(Difference d)
    {
        return d.FamilyName == "migration" && d.Fields switch
        {
            ["listed"] => d.Kafka["listed"].To<string[][]>() is [["classic", "Empty", ""]],
            ["members"] => d.Kafka["state"].Text == "PreparingRebalance" && NamesIn(d.Kafka).SetEquals(NamesIn(d.Ours)),
            _ => false,
        };

        static HashSet<Json> NamesIn(Json answer) => [.. answer["members"].Items.Select(member => member[0])];
    }

    /// <summary>The members whose name or instance id has run with both group protocols.</summary>
    private static IEnumerable<Json> MembersOfBothProtocols(Difference d)
    {
        List<Json> starts = d.Earlier("start").ConvertAll(step => step.Arguments);
        return from one in starts
               from other in starts
               where one["classic"] != other["classic"]
               where one["member"] == other["member"] || (!one["instance"].IsNull && one["instance"] == other["instance"])
               select one["member"];
    }
}
