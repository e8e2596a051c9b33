using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Tools.Groups;

/// <summary><c>--delete</c> for consumer, share and streams groups.</summary>
internal static class GroupDeletion
{
    private const int MaxParallelRequests = 16;

    /// <summary>Deletes the selected groups, and returns the error of each by its id: null after success.</summary>
    public static async Task<Dictionary<string, ToolException?>> DeleteAsync(GroupSession session)
    {
        // DeleteGroups deletes a group of any type, so the tools for share and streams groups check the type first.
        Dictionary<string, GroupView>? existing = session.Kind.Type == GroupView.Consumer ? null : (await session.ListAsync()).ToDictionary(group => group.Id);
        Dictionary<string, ToolException?> errors = [];
        foreach (string[] ids in (await session.SelectAsync()).Select(group => group.Id).Chunk(MaxParallelRequests))
        {
            ToolException?[] results = await Task.WhenAll(ids.Select(async id => (existing is null ? null : Refusal(session.Kind.Type, id, existing)) ?? await SendAsync(session.Client, id)));
            for (int i = 0; i < ids.Length; i++)
            {
                errors[ids[i]] = results[i];
            }
        }

        return errors;
    }

    public static void Print(GroupSession session, Dictionary<string, ToolException?> errors)
    {
        (ToolRun run, string type) = (session.Run, session.Kind.Type);
        List<string> failed = [.. errors.Keys.Where(id => errors[id] is not null)];
        string deleted = $"'{string.Join("', '", errors.Keys.Except(failed))}'";
        errors.Keys.ToList().ForEach(id => run.Print(text: null, new() { ["group"] = id, ["deleted"] = errors[id] is null, ["error"] = errors[id]?.Message }));
        if (failed.Count == 0)
        {
            run.Out.WriteLine($"Deletion of requested {type} groups ({deleted}) was successful.");
            return;
        }

        session.PrintError($"Deletion of some {type} groups failed:");
        failed.ForEach(id => run.Out.WriteLine($"* Group '{id}' could not be deleted due to: {errors[id]!.WithClass}"));
        if (failed.Count < errors.Count)
        {
            run.Out.WriteLine($"\nThese {type} groups were deleted successfully: {deleted}");
        }
    }

    private static ToolException? Refusal(string type, string id, Dictionary<string, GroupView> existing) => existing.GetValueOrDefault(id) switch
    {
        null when type == GroupView.Share => ToolException.Of(ErrorCode.GroupIdNotFound, $"Group '{id}' is not a share group."),
        null => new ToolException($"Group '{id}' does not exist or is not a streams group."),
        { State: not "Empty" } => ToolException.Of(ErrorCode.NonEmptyGroup, $"{GroupKind.Title(type)} group '{id}' is not EMPTY."),
        _ => null,
    };

    private static async Task<ToolException?> SendAsync(KafkaClient client, string id)
    {
        try
        {
            DeleteGroupsResponse response = await client.SendAsync(Destination.Group(id), new DeleteGroupsRequest { GroupsNames = [id] });
            return response.Results.Find(result => result.ErrorCode != ErrorCode.None) is { } failed ? GroupSession.ErrorOf(id, failed.ErrorCode, failed.ErrorMessage) : null;
        }
        catch (KafkaException e)
        {
            return e.Error == ErrorCode.GroupAuthorizationFailed ? GroupSession.ErrorOf(id, e.Error) : ToolException.From(e, "deleteConsumerGroups(api=FIND_COORDINATOR)");
        }
    }
}
