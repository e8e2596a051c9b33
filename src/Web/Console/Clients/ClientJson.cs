using System.Text.Json;
using Compat.Brokers.Clients;
using Compat.Web.Console.Api;

namespace Compat.Web.Console.Clients;

/// <summary>The JSON of clients. Brokers send each other the same JSON that users get. A member without a value is left out, and so is a time that means never.</summary>
internal static class ClientJson
{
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
        json.WriteTexts("groups", client.Groups);
        Write(json, client.Wait);
        if (client.Trouble is { } trouble)
        {
            json.WriteStartObject("trouble");
            json.WriteString("reason", trouble.Reason);
            json.WriteString("summary", trouble.Summary);
            json.WriteString("message", trouble.Message);
            json.WriteOptional("setting", trouble.Setting);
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
        WriteNonZero(json, "closedAt", connection.ClosedAt);
        WriteNonZero(json, "lastRequestAt", connection.LastRequestAt);
        WriteNonZero(json, "lastFetchAt", connection.LastFetchAt);
        WriteNonZero(json, "lastHeartbeatAt", connection.LastHeartbeatAt);
        json.WriteNumber("requestCount", connection.Requests);
        json.WriteNumber("failures", connection.Failures);
        json.WriteOptional("group", connection.Group);
        json.WriteOptional("memberId", connection.MemberId);
        json.WriteOptional("transactionalId", connection.TransactionalId);
        json.WriteBoolean("readsCommitted", connection.ReadsCommitted);
        json.WriteNumber("progress", (int)connection.Progress);
        json.WriteOptional("advertised", connection.Advertised);
        json.WriteObjects("topics", connection.Topics, topic => Write(json, topic));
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
        WriteNonZero(json, "lastWriteAt", topic.LastWriteAt);
        WriteNonZero(json, "lastReadAt", topic.LastReadAt);
        WriteNonZero(json, "lastFetchAt", topic.LastFetchAt);
        json.WriteObjects("positions", topic.Positions, position =>
        {
            json.WriteNumber("partition", position.Partition);
            json.WriteNumber("offset", position.Offset);
            json.WriteNumber("fetchedAt", position.FetchedAt);
            json.WriteNumber("firstOffset", position.FirstOffset);
        });
    }

    public static void Write(Utf8JsonWriter json, RequestReport request)
    {
        Write(json, "client", request.Client);
        json.WriteNumber("broker", request.Broker);
        json.WriteString("api", request.Api);
        json.WriteNumber("version", request.Version);
        json.WriteOptional("topic", request.Topic);
        json.WriteNumbers("partitions", request.Partitions);
        json.WriteOptional("group", request.Group);
        json.WriteNumber("count", request.Count);
        json.WriteNumber("firstAt", request.FirstAt);
        json.WriteNumber("lastAt", request.LastAt);
        json.WriteNumber("durationMs", Math.Round(request.DurationMs, 1));
        json.WriteBoolean("failed", request.IsFailed);
        json.WriteOptional("error", request.Error);
        json.WriteOptional("reason", request.Reason);
        json.WriteOptional("message", request.Message);
        json.WriteOptional("setting", request.Setting);
        WriteNonZero(json, "fault", request.Fault);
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
        json.WriteOptional("setting", wait.Setting);
        json.WriteOptional("api", wait.Api);
        json.WriteOptional("topic", wait.Topic);
        json.WriteOptional("group", wait.Group);
        json.WriteNumber("waitedMs", wait.WaitedMs);
        json.WriteOptional("leftMs", wait.LeftMs >= 0 ? wait.LeftMs : null);
        WriteNonZero(json, "fault", wait.Fault);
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

    private static void WriteNonZero(Utf8JsonWriter json, string name, long value) => json.WriteOptional(name, value == 0 ? null : value);
}
