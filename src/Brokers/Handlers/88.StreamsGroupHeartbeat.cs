using Compat.Brokers.Requests;
using Compat.Coordination.Groups;
using Compat.Coordination.Groups.Streams;
using Compat.Replication.Controller;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// StreamsGroupHeartbeat: joins a Kafka Streams application's group and renews the membership (KIP-1071). The broker creates the internal topics
/// before it responds to a join, so that the member gets its tasks immediately. v1 has the acceptable lag as a long and reports missing client
/// tags. The API is advertised even if the protocol is disabled, so that the client stops with UNSUPPORTED_VERSION.
/// </summary>
internal sealed class StreamsGroupHeartbeatHandler(
    GroupCoordinator groups, GroupProtocolSwitch protocol, AutoTopicCreator topics, UnsupportedFeatures unsupported)
    : ApiHandler<StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponse>(StreamsGroupHeartbeatRequest.UpToV1)
{
    private const int MaxReportedFailures = 3;

    public override async ValueTask<StreamsGroupHeartbeatResponse?> HandleAsync(StreamsGroupHeartbeatRequest request, RequestContext context)
    {
        if (protocol.DisabledReason is { } obstacle)
        {
            unsupported.Report(UnsupportedFeatures.StreamsGroups, context);
            return request.ErrorResponse(
                context.ApiVersion, ErrorCode.UnsupportedVersion, $"This broker does not support streams groups (use group.protocol=classic): {obstacle}.");
        }

        StreamsHeartbeat heartbeat = await groups.StreamsHeartbeatAsync(request, context.ForGroups());
        if (heartbeat.MissingTopics.Count == 0)
        {
            return heartbeat.Response;
        }

        // The application waits until another user creates the denied topics.
        string[] denied = [.. heartbeat.MissingTopics.Select(topic => topic.Name).Where(topic => context.MayCreateTopic?.Invoke(topic) == false)];
        if (denied.Length > 0)
        {
            return WithDetail(heartbeat.Response, $"Unauthorized to CREATE on topics {string.Join(", ", denied)}");
        }

        IReadOnlyDictionary<string, string> failures = await topics.CreateAsync(heartbeat.MissingTopics);
        if (failures.Count == 0)
        {
            // A join is idempotent, so it is repeated to get the tasks. Other members get theirs with the next heartbeat.
            return request.MemberEpoch == 0 ? (await groups.StreamsHeartbeatAsync(request, context.ForGroups())).Response : heartbeat.Response;
        }

        IEnumerable<string> told = failures.Take(MaxReportedFailures).Select(failure => $"{failure.Key} ({failure.Value})");
        return WithDetail(heartbeat.Response, $"Creation failed: {string.Join(", ", told)}");
    }

    private static StreamsGroupHeartbeatResponse WithDetail(StreamsGroupHeartbeatResponse response, string whyTopicsAreMissing)
    {
        if (response.Status?.Find(status => status.StatusCode == (sbyte)StreamsStatus.MissingInternalTopics) is { } missing)
        {
            missing.StatusDetail += $"; {whyTopicsAreMissing}.";
        }

        return response;
    }
}
