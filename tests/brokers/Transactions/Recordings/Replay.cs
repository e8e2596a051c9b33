using System.Text.Json.Nodes;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Transactions.Recordings;

/// <summary>Asks a broker what clients asked Apache Kafka, and says where it answers something else.</summary>
internal sealed class Replay : IAsyncDisposable
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(500);

    private static readonly ApiKey[] ApisOfTransactions =
    [
        ApiKey.Produce, ApiKey.Fetch, ApiKey.ListOffsets, ApiKey.FindCoordinator, ApiKey.InitProducerId, ApiKey.AddPartitionsToTxn, ApiKey.AddOffsetsToTxn, ApiKey.EndTxn,
        ApiKey.WriteTxnMarkers, ApiKey.TxnOffsetCommit, ApiKey.DescribeProducers, ApiKey.DescribeTransactions, ApiKey.ListTransactions,
    ];

    private readonly Recording _recording;
    private readonly MemoryBroker _broker;
    private readonly TestClient _administrator;
    private readonly Counterparts _counterparts;
    private readonly Dictionary<int, TestClient> _clients = [];
    private readonly HashSet<string> _transactionalIds = [];

    // Answers to requests that the recorded broker would not decide yet. They stand for that to the repetition.
    private readonly Dictionary<string, JsonObject> _early = [];

    private Replay(Recording recording, MemoryBroker broker, TestClient administrator, Counterparts counterparts)
    {
        _recording = recording;
        _broker = broker;
        _administrator = administrator;
        _counterparts = counterparts;
    }

    /// <summary>How many answers were compared.</summary>
    public int Answers { get; private set; }

    /// <summary>A new broker at the recording's transaction.version, with its topics.</summary>
    public static async Task<Replay> StartAsync(Recording recording)
    {
        MemoryBroker broker = await MemoryBroker.StartAsync(
            "legacy.requests.enable=false",
            "offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1", "transaction.state.log.replication.factor=1");
        Assert.Equal(ErrorCode.None, (await broker.Parts.Controller.HandleAsync(
            new UpdateFeaturesRequest { FeatureUpdates = [new() { Feature = FeatureCatalog.TransactionVersion, MaxVersionLevel = recording.TransactionVersion, UpgradeType = 2 }] }, 1)).ErrorCode);
        TestClient administrator = await broker.ConnectAsync();
        foreach (sbyte type in new sbyte[] { 0, 1 })
        {
            await administrator.AskAsync<FindCoordinatorRequest, FindCoordinatorResponse>(new() { Key = "any", KeyType = type }, 2);
        }

        var counterparts = new Counterparts();
        var replay = new Replay(recording, broker, administrator, counterparts);
        await RecordedTopics.CreateAsync(recording, broker, counterparts);
        foreach ((string id, string topic) in recording.TopicIds)
        {
            counterparts.Add(id, broker.IdOf(topic).ToString());
        }

        return replay;
    }

    /// <summary>Asks everything; gives a line for each difference.</summary>
    public async Task<List<string>> RunAsync()
    {
        var differences = new List<string>();
        int lastMs = 0;
        foreach (RecordedRequest request in _recording.Requests.Where(request => request.Answer is not null && IsReplayed(request)))
        {
            await PassAsync(TimeSpan.FromMilliseconds(Math.Max(0, request.Ms - lastMs)));
            lastMs = request.Ms;
            JsonObject answer = await AnswerAsync(request);
            Answers++;
            string[] found = [.. _counterparts.Differences(Known(request), answer)];
            if (request.IsToComeAgain && found.Length > 0)
            {
                _early[request.Api + request.Body.ToJsonString()] = answer;
                continue;
            }

            differences.AddRange(found.Distinct().Select(difference => $"{_recording.Name} {request}: {difference}"));
        }

        return differences;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (TestClient client in _clients.Values)
        {
            client.Dispose();
        }

        _administrator.Dispose();
        await _broker.DisposeAsync();
    }

    private static bool IsReplayed(RecordedRequest request) =>
        request.Api is not ("Metadata" or "DescribeCluster" or "DescribeTopicPartitions")
        && request.Version <= ApiCatalog.Get(Enum.Parse<ApiKey>(request.Api)).LatestStableVersion
        && !(request.Api == "Fetch" && request.Body["topics"]!.AsArray().Count == 0);

    /// <summary>A recorded answer, without the transactional ids of other recordings.</summary>
    private JsonObject Known(RecordedRequest request)
    {
        JsonObject answer = request.Answer!["body"]!.DeepClone().AsObject();
        if (request.Api == "ListTransactions")
        {
            answer["transactionStates"]!.AsArray().RemoveAll(state => !_transactionalIds.Contains((string)state!["transactionalId"]!));
        }

        if (request.Api == "ApiVersions")
        {
            return AboutTransactions(answer);
        }

        answer["batches"] = new JsonArray([.. request.AnsweredBatches.Select(RecordedMessage.Comparable)]);
        return answer;
    }

    /// <summary>What ApiVersions says that a transactional client goes by.</summary>
    private static JsonObject AboutTransactions(JsonObject answer)
    {
        if (answer["apiKeys"] is JsonArray apis)
        {
            apis.RemoveAll(api => !Array.Exists(ApisOfTransactions, key => (short)key == (int)api!["apiKey"]!));
        }
        else
        {
            // The recording has them once.
            answer.Remove("apiKeys");
        }

        answer["supportedFeatures"]?.AsArray().RemoveAll(feature => (string)feature!["name"]! != FeatureCatalog.TransactionVersion);
        answer["finalizedFeatures"]?.AsArray().RemoveAll(feature => (string)feature!["name"]! != FeatureCatalog.TransactionVersion);
        answer.Remove("finalizedFeaturesEpoch");
        return answer;
    }

    private async Task<JsonObject> AnswerAsync(RecordedRequest request)
    {
        if (_early.Remove(request.Api + request.Body.ToJsonString(), out JsonObject? early))
        {
            return early;
        }

        await AdoptAsync(request);
        JsonObject body = _counterparts.Translate(request.Body)!.AsObject();
        byte[][] records = [.. request.Batches.Select(batch =>
            RecordedMessage.ToBatch(batch!, _counterparts.ProducerId((long)batch!["producerId"]!), _broker.Time.GetUtcNow().ToUnixTimeMilliseconds()))];
        if (request.Api == "ApiVersions")
        {
            // The broker that it takes this one for.
            body.Remove("clusterId");
            body.Remove("nodeId");
        }

        if (request.Api == "Fetch")
        {
            // Without a session: the recording leaves out some of its requests.
            (body["sessionId"], body["sessionEpoch"], body["maxWaitMs"]) = (0, -1, 0);
        }

        if (!_clients.TryGetValue(request.Connection, out TestClient? client))
        {
            _clients[request.Connection] = client = await _broker.ConnectAsync();
        }

        JsonObject answer = await RecordedMessage.AskAsync(client, request.Api, request.Version, body, records);
        return request.Api == "ApiVersions" ? AboutTransactions(answer) : answer;
    }

    /// <summary>Brings a transactional id that the recording goes on with to the epoch that it has there.</summary>
    private async Task AdoptAsync(RecordedRequest request)
    {
        if (request.TransactionalId is not { Length: > 0 } id || !_transactionalIds.Add(id) || request.Epoch is not { } epoch)
        {
            return;
        }

        InitProducerIdResponse producer = new();
        for (int next = 0; next < epoch.Next; next++)
        {
            producer = await _broker.Parts.Transactions.InitProducerIdAsync(new() { TransactionalId = id, TransactionTimeoutMs = 60_000 }, 5, CancellationToken.None);
        }

        if (epoch.Next > 0)
        {
            _counterparts.Add(epoch.ProducerId.ToString(), producer.ProducerId.ToString());
        }
    }

    /// <summary>Lets time pass, in steps: the broker has to do in it what it does.</summary>
    private async Task PassAsync(TimeSpan time)
    {
        for (; time > TimeSpan.Zero; time -= Step)
        {
            _broker.Time.Advance(time < Step ? time : Step);
            await UntilEndedAsync();
        }

        await UntilEndedAsync();
    }

    /// <summary>Waits until partitions know how all transactions have ended, as they did by the time of the next recorded request.</summary>
    private async Task UntilEndedAsync()
    {
        var ending = new ListTransactionsRequest { StateFilters = ["PrepareCommit", "PrepareAbort"] };
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(1));
        while ((await _administrator.AskAsync<ListTransactionsRequest, ListTransactionsResponse>(ending, 0)).TransactionStates.Count > 0 && !limit.IsCancellationRequested)
        {
            await Task.Yield();
        }
    }
}
