using System.Text.Json.Nodes;
using Compat.Wire;

namespace Compat.Brokers.Tests.Transactions.Recordings;

/// <summary>
/// A recorded conversation with Apache Kafka: a file of JSON lines, the first of which describes the rest. The folder of the recordings is outside of
/// the repository; <c>COMPAT_RECORDINGS</c> names it.
/// </summary>
internal sealed class Recording
{
    /// <summary>Clients that are parts of the recorded broker: it reached itself through the recorder.</summary>
    private static readonly string[] Internal = ["AddPartitionsManager", "broker-1-txn-marker-sender"];

    private Recording(string name, JsonObject description, List<RecordedRequest> requests)
    {
        Name = name;
        Requests = requests;
        TransactionVersion = (short)description["settings"]!["transaction.version"]!;
        if (description["topic ids"] is JsonObject ids)
        {
            TopicIds = ids.ToDictionary(id => id.Key, id => (string)id.Value!);
        }
    }

    public string Name { get; }

    public short TransactionVersion { get; }

    /// <summary>The names of the topics that some requests name by id.</summary>
    public Dictionary<string, string> TopicIds { get; } = [];

    /// <summary>What clients asked, in their order.</summary>
    public List<RecordedRequest> Requests { get; }

    public static Recording Read(string folder, string name)
    {
        var requests = new List<RecordedRequest>();
        string note = "";
        JsonObject[] lines = [.. File.ReadLines(Path.Combine(folder, name + ".jsonl")).Select(line => JsonNode.Parse(line)!.AsObject())];
        foreach (JsonObject line in lines.Skip(1))
        {
            if (line["note"] is { } said)
            {
                note = (string)said!;
            }
            else if ((string)line["dir"]! == ">")
            {
                requests.Add(new RecordedRequest(line, note));
            }
            else if (requests.FindLast(request => request.Answer is null && request.IsAnsweredBy(line)) is { } request)
            {
                request.Answer = line;
                if (request.Api == "Fetch")
                {
                    // It may have waited for what others asked meanwhile.
                    requests.Remove(request);
                    requests.Add(request);
                }
            }
        }

        return new Recording(name, lines[0], [.. requests.Where(request => !Array.Exists(Internal, request.Client.StartsWith))]);
    }
}

/// <summary>A recorded request and what it was answered.</summary>
internal sealed class RecordedRequest(JsonObject line, string note)
{
    /// <summary>What the recorder noted last.</summary>
    public string Note => note;

    public string Api => (string)line["api"]!;

    public short Version => (short)line["version"]!;

    public string Client => (string)line["client"]!;

    public int Connection => (int)line["conn"]!;

    public int Ms => (int)line["ms"]!;

    public JsonObject Body => line["body"]!.AsObject();

    /// <summary>The record batches of the request, decoded.</summary>
    public JsonArray Batches => line["batches"]?.AsArray() ?? [];

    /// <summary>The record batches of the answer, decoded.</summary>
    public IEnumerable<JsonNode> AnsweredBatches => Answer?["batches"]?.AsArray().Select(batch => batch!) ?? [];

    /// <summary>The line of the answer; null if there was none.</summary>
    public JsonObject? Answer { get; set; }

    /// <summary>Whether the client was told to come again in a moment.</summary>
    public bool IsToComeAgain => Answer?["errors"]?.AsArray() is { Count: 1 } errors
        && Enum.Parse<ErrorCode>(((string)errors[0]!).Split('=')[1])
            is ErrorCode.ConcurrentTransactions or ErrorCode.CoordinatorLoadInProgress or ErrorCode.CoordinatorNotAvailable or ErrorCode.UnstableOffsetCommit;

    /// <summary>The transactional id that the request is about.</summary>
    public string? TransactionalId => (string?)(Body["transactionalId"] ?? Body["v3AndBelowTransactionalId"]);

    /// <summary>The producer that the request shows to exist, and the epoch that a next one with its transactional id would have had before the request.</summary>
    public (long ProducerId, int Next)? Epoch => Api == "InitProducerId" && Answer?["errors"] is not null
        ? (long)(Body["producerId"] ?? -1) is >= 0 and var fenced ? (fenced, (int)Body["producerEpoch"]! + 3) : null
        : Api == "InitProducerId"
        ? Answer?["body"] is { } given && (int)given["errorCode"]! == 0 && (int)given["producerEpoch"]! > 0 ? ((long)given["producerId"]!, (int)given["producerEpoch"]!) : null
        : Answer?["errors"] is null && (Batches.FirstOrDefault() ?? Body) is { } named && (named["producerId"] ?? named["v3AndBelowProducerId"]) is { } producerId
            ? ((long)producerId, (int)(named["producerEpoch"] ?? named["v3AndBelowProducerEpoch"])! + 1)
        : null;

    public bool IsAnsweredBy(JsonObject answer) =>
        ((int)answer["conn"]!, (string)answer["api"]!, (long)answer["id"]!) == (Connection, Api, (long)line["id"]!);

    public override string ToString() => $"{Ms} {Api} v{Version} of {Client} ({note})";
}
