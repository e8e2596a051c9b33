using System.Text.Json;
using Compat.Brokers.Clients;
using Compat.Web.Console.Api;

namespace Compat.Web.Console.Clients;

/// <summary>The JSON of clients. Brokers send each other the same JSON that users get. A member without a value is left out, and so is a time that means never.</summary>
internal static class ClientJson
{
    /// <summary>Writes a list of objects. The delegate writes the members of one.</summary>
    public static void WriteArray<T>(Utf8JsonWriter json, string name, List<T> items, Action<Utf8JsonWriter, T> members, int limit = int.MaxValue)
        where T : class
    {
        json.WriteStartArray(name);
        for (int i = 0; i < items.Count && i < limit; i++)
        {
            json.WriteStartObject();
            members(json, items[i]);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    public static void Write(Utf8JsonWriter json, ClientSummary client)
    {
        Write(json, "id", client.Identity);
        json.WriteNumber("port", client.Port);
        json.WriteBoolean("open", client.IsOpen);
        json.WriteNumber("firstSeen", client.FirstSeen);
        json.WriteNumber("lastSeen", client.LastSeen);
        json.WriteNumber("requestCount", client.RequestCount);
        json.WriteNumber("failures", client.Failures);
        json.WriteNumber("written", client.Written);
        json.WriteNumber("read", client.Read);
        json.WriteStartArray("groups");
        client.Groups.ForEach(json.WriteStringValue);
        json.WriteEndArray();
        Write(json, client.Wait);
        if (client.Trouble is { } trouble)
        {
            json.WriteStartObject("trouble");
            json.WriteString("reason", trouble.Reason);
            json.WriteString("summary", trouble.Summary);
            json.WriteString("message", trouble.Message);
            Optional(json, "setting", trouble.Setting);
            json.WriteBoolean("waiting", trouble.IsWait);
            json.WriteEndObject();
        }
    }

    public static void Write(Utf8JsonWriter json, ConnectionReport connection)
    {
        Write(json, "client", connection.Client);
        json.WriteNumber("port", connection.Port);
        json.WriteNumber("broker", connection.Broker);
        json.WriteString("listener", connection.Listener);
        json.WriteNumber("openedAt", connection.OpenedAt);
        Optional(json, "closedAt", connection.ClosedAt);
        Optional(json, "lastRequestAt", connection.LastRequestAt);
        Optional(json, "lastFetchAt", connection.LastFetchAt);
        Optional(json, "lastHeartbeatAt", connection.LastHeartbeatAt);
        json.WriteNumber("requestCount", connection.Requests);
        json.WriteNumber("failures", connection.Failures);
        Optional(json, "group", connection.Group);
        Optional(json, "memberId", connection.MemberId);
        Optional(json, "transactionalId", connection.TransactionalId);
        json.WriteBoolean("readsCommitted", connection.ReadsCommitted);
        json.WriteNumber("progress", (int)connection.Progress);
        Optional(json, "advertised", connection.Advertised);
        WriteArray(json, "topics", connection.Topics, Write);
        Write(json, connection.Wait);
    }

    public static ConnectionReport ReadConnection(JsonElement json)
    {
        var connection = new ConnectionReport
        {
            Client = ReadIdentity(json),
            Port = (int)Number(json, "port"),
            Broker = (int)Number(json, "broker"),
            Listener = json.RequiredText("listener"),
            OpenedAt = Number(json, "openedAt"),
            ClosedAt = Number(json, "closedAt"),
            LastRequestAt = Number(json, "lastRequestAt"),
            LastFetchAt = Number(json, "lastFetchAt"),
            LastHeartbeatAt = Number(json, "lastHeartbeatAt"),
            Requests = Number(json, "requestCount"),
            Failures = Number(json, "failures"),
            Group = json.Text("group"),
            MemberId = json.Text("memberId"),
            TransactionalId = json.Text("transactionalId"),
            ReadsCommitted = json.Flag("readsCommitted"),
            Progress = (Progress)Number(json, "progress"),
            Advertised = json.Text("advertised"),
            Wait = json.TryGetProperty("wait", out JsonElement wait) ? ReadWait(wait) : null,
        };
        foreach (JsonElement topic in json.Items("topics"))
        {
            connection.Topics.Add(ReadTopic(topic));
        }

        return connection;
    }

    public static void Write(Utf8JsonWriter json, TopicReport topic)
    {
        json.WriteString("name", topic.Name);
        json.WriteNumber("written", topic.Written);
        json.WriteNumber("read", topic.Read);
        Optional(json, "lastWriteAt", topic.LastWriteAt);
        Optional(json, "lastReadAt", topic.LastReadAt);
        Optional(json, "lastFetchAt", topic.LastFetchAt);
        WriteArray(json, "positions", topic.Positions, static (writer, position) =>
        {
            writer.WriteNumber("partition", position.Partition);
            writer.WriteNumber("offset", position.Offset);
            writer.WriteNumber("fetchedAt", position.FetchedAt);
            writer.WriteNumber("firstOffset", position.FirstOffset);
        });
    }

    public static void Write(Utf8JsonWriter json, RequestReport request)
    {
        Write(json, "client", request.Client);
        json.WriteNumber("broker", request.Broker);
        json.WriteString("api", request.Api);
        json.WriteNumber("version", request.Version);
        Optional(json, "topic", request.Topic);
        json.WriteStartArray("partitions");
        request.Partitions.ForEach(json.WriteNumberValue);
        json.WriteEndArray();
        Optional(json, "group", request.Group);
        json.WriteNumber("count", request.Count);
        json.WriteNumber("firstAt", request.FirstAt);
        json.WriteNumber("lastAt", request.LastAt);
        json.WriteNumber("durationMs", Math.Round(request.DurationMs, 1));
        json.WriteBoolean("failed", request.IsFailed);
        Optional(json, "error", request.Error);
        Optional(json, "reason", request.Reason);
        Optional(json, "message", request.Message);
        Optional(json, "setting", request.Setting);
        Optional(json, "fault", request.Fault);
    }

    public static RequestReport ReadRequest(JsonElement json)
    {
        var request = new RequestReport
        {
            Client = ReadIdentity(json),
            Broker = (int)Number(json, "broker"),
            Api = json.RequiredText("api"),
            Version = (int)Number(json, "version"),
            Topic = json.Text("topic"),
            Group = json.Text("group"),
            Count = Number(json, "count"),
            FirstAt = Number(json, "firstAt"),
            LastAt = Number(json, "lastAt"),
            DurationMs = json.Member("durationMs").GetDouble(),
            IsFailed = json.Flag("failed"),
            Error = json.Text("error"),
            Reason = json.Text("reason"),
            Message = json.Text("message"),
            Setting = json.Text("setting"),
            Fault = (int)Number(json, "fault"),
        };
        foreach (JsonElement partition in json.Items("partitions"))
        {
            request.Partitions.Add(partition.GetInt32());
        }

        return request;
    }

    private static void Write(Utf8JsonWriter json, string idName, ClientIdentity client)
    {
        json.WriteString(idName, client.Id);
        json.WriteString("clientId", client.ClientId);
        json.WriteString("software", client.Software);
        json.WriteString("host", client.Host);
        json.WriteString("user", client.User);
    }

    private static ClientIdentity ReadIdentity(JsonElement json) =>
        new(json.RequiredText("clientId"), json.RequiredText("software"), json.RequiredText("host"), json.RequiredText("user"));

    private static void Write(Utf8JsonWriter json, WaitReport? wait)
    {
        if (wait is null)
        {
            return;
        }

        json.WriteStartObject("wait");
        json.WriteString("reason", wait.Reason);
        json.WriteString("message", wait.Message);
        Optional(json, "setting", wait.Setting);
        Optional(json, "api", wait.Api);
        Optional(json, "topic", wait.Topic);
        Optional(json, "group", wait.Group);
        json.WriteNumber("waitedMs", wait.WaitedMs);
        if (wait.LeftMs >= 0)
        {
            json.WriteNumber("leftMs", wait.LeftMs);
        }

        Optional(json, "fault", wait.Fault);
        json.WriteBoolean("routine", wait.IsRoutine);
        json.WriteEndObject();
    }

    private static WaitReport ReadWait(JsonElement json) => new()
    {
        Reason = json.RequiredText("reason"),
        Message = json.RequiredText("message"),
        Setting = json.Text("setting"),
        Api = json.Text("api"),
        Topic = json.Text("topic"),
        Group = json.Text("group"),
        WaitedMs = Number(json, "waitedMs"),
        LeftMs = Number(json, "leftMs", -1),
        Fault = (int)Number(json, "fault"),
    };

    private static TopicReport ReadTopic(JsonElement json)
    {
        var topic = new TopicReport
        {
            Name = json.RequiredText("name"),
            Written = Number(json, "written"),
            Read = Number(json, "read"),
            LastWriteAt = Number(json, "lastWriteAt"),
            LastReadAt = Number(json, "lastReadAt"),
            LastFetchAt = Number(json, "lastFetchAt"),
        };
        foreach (JsonElement position in json.Items("positions"))
        {
            topic.Positions.Add(new PositionReport((int)Number(position, "partition"), Number(position, "offset"), Number(position, "fetchedAt")) { FirstOffset = Number(position, "firstOffset") });
        }

        return topic;
    }

    private static long Number(JsonElement json, string name, long fallback = 0) => json.TryGetProperty(name, out JsonElement value) ? value.GetInt64() : fallback;

    private static void Optional(Utf8JsonWriter json, string name, string? value)
    {
        if (value is not null)
        {
            json.WriteString(name, value);
        }
    }

    private static void Optional(Utf8JsonWriter json, string name, long value)
    {
        if (value != 0)
        {
            json.WriteNumber(name, value);
        }
    }
}
