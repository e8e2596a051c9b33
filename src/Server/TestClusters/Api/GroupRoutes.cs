using static Compat.Server.TestClusters.Api.RequestValues;

namespace Compat.Server.TestClusters.Api;

/// <summary>The offsets and members of consumer groups.</summary>
internal static class GroupRoutes
{
    public static void Add(ControlRoutes routes)
    {
        routes.Query<CommittedRequest>("committed", async (cluster, request) =>
            new OffsetReply(await cluster.Kafka.Group(request.Group).CommittedAsync(request.Topic, request.Partition ?? 0)));
        routes.Command<CommitExpectation>("expect-commit", (cluster, request) => cluster.Kafka.Group(request.Group)
            .ShouldCommitAsync(request.Topic, request.Offset, request.Partition ?? 0, Within(request.WithinMs)));
        routes.Command<CatchUpExpectation>("expect-caught-up", (cluster, request) =>
            cluster.Kafka.Group(request.Group).ShouldCatchUpAsync(request.Topic, Within(request.WithinMs)));
        routes.Command<MembersExpectation>("expect-members", (cluster, request) =>
            cluster.Kafka.Group(request.Group).ShouldHaveMembersAsync(request.Count, Within(request.WithinMs)));
        routes.Command<MembersExpectation>("expect-balanced", (cluster, request) =>
            cluster.Kafka.Group(request.Group).ShouldBeBalancedAsync(request.Count, Within(request.WithinMs)));
    }
}
