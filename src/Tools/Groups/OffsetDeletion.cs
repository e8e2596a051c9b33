using Compat.Client.Cluster;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Tools.Groups;

/// <summary><c>--delete-offsets</c>.</summary>
internal static class OffsetDeletion
{
    /// <summary>Deletes committed offsets of a consumer or streams group.</summary>
    public static async Task DeleteCommitsAsync(GroupSession session, string group, TopicSelection selection)
    {
        var request = new OffsetDeleteRequest { GroupId = group };
        foreach (TopicPartition partition in selection.Partitions)
        {
            if (request.Topics.LastOrDefault()?.Name != partition.Topic)
            {
                request.Topics.Add(new() { Name = partition.Topic });
            }

            request.Topics[^1].Partitions.Add(new() { PartitionIndex = partition.Partition });
        }

        session.Run.Call = "deleteConsumerGroupOffsets(api=FIND_COORDINATOR)";
        OffsetDeleteResponse response;
        try
        {
            response = await session.Client.SendAsync(Destination.Group(group), request);
        }
        catch (KafkaException e) when (e.Error == ErrorCode.GroupAuthorizationFailed)
        {
            response = new OffsetDeleteResponse { ErrorCode = e.Error };
        }

        List<Row> rows = response.ErrorCode != ErrorCode.None
            ? selection.Partitions.ConvertAll(each => new Row(each.Topic, each.Partition, response.ErrorCode))
            : [.. response.Topics.SelectMany(topic => topic.Partitions.Select(each => new Row(topic.Name, each.PartitionIndex, each.ErrorCode)))];
        if (response.ErrorCode != ErrorCode.None || rows.Exists(row => row.Error != ErrorCode.None))
        {
            session.PrintError(response.ErrorCode != ErrorCode.None ? JavaText.MessageOf(response.ErrorCode) : "Encountered some partition-level error, see the follow-up details.");
        }
        else
        {
            session.Run.Out.WriteLine($"Request succeeded for deleting offsets from group {group}.");
        }

        selection.Failed.ForEach(_ => session.NoteFailure());
        rows.AddRange(selection.Failed.Select(topic => new Row(topic.Name, null, topic.Error)));
        rows.Sort((one, other) => ListSorting.Compare(new(one.Topic, one.Partition ?? -1), new(other.Topic, other.Partition ?? -1)));
        var table = new Table(TableLayout.FullyPadded, GroupColumns.Name("TOPIC"), GroupColumns.Partition, Column.Fixed("STATUS", 15)) { StartsWithEmptyLine = true };
        rows.ForEach(row => table.Add(row.Topic, row.Partition, row.Error == ErrorCode.None ? "Successful" : $"Error: {GroupSession.ErrorOf(group, row.Error).WithClass}"));
        session.Run.Print(table);
    }

    /// <summary>Deletes the state of a share group for whole topics.</summary>
    public static async Task DeleteShareStateAsync(GroupSession session)
    {
        var request = new DeleteShareGroupOffsetsRequest { GroupId = session.Arguments.Text("group")! };
        List<string> topics = [.. session.Arguments.All("topic").Distinct().Order(StringComparer.Ordinal)];
        topics.ForEach(topic => request.Topics.Add(new() { TopicName = topic }));
        session.Run.Call = "deleteShareGroupOffsets(api=FIND_COORDINATOR)";
        DeleteShareGroupOffsetsResponse response = await session.Client.SendAsync(Destination.Group(request.GroupId), request);
        string? failure = MessageOf(response.ErrorCode, response.ErrorMessage);
        if (failure is not null)
        {
            session.PrintError(failure);
        }

        var table = new Table(TableLayout.Padded, GroupColumns.Name("TOPIC"), new Column("STATUS")) { StartsWithEmptyLine = true };
        foreach (string topic in topics)
        {
            string? error = failure ?? (response.Responses.Find(each => each.TopicName == topic) is { } result ? MessageOf(result.ErrorCode, result.ErrorMessage) : null);
            table.Add(topic, error is null ? "Successful" : $"Error: {error}");
            if (error is not null)
            {
                session.NoteFailure();
            }
        }

        session.Run.Print(table);

        static string? MessageOf(ErrorCode error, string? message) => error == ErrorCode.None ? null : ToolException.Of(error, message).Message;
    }

    private sealed record Row(string Topic, int? Partition, ErrorCode Error);
}
