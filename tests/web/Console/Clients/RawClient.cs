using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Web.Tests.Console.Clients;

/// <summary>One connection that sends exactly the requests of a test, without retries.</summary>
internal sealed class RawClient(string clientId) : IDisposable
{
    private readonly TcpClient _tcp = new();
    private ApiKey _lastKey;

    public NetworkStream Stream => _tcp.GetStream();

    public static async Task<RawClient> ConnectAsync(ConsoleFixture cluster, string clientId, int broker = 0)
    {
        var client = new RawClient(clientId);
        await client._tcp.ConnectAsync("localhost", cluster.Brokers[broker].Listeners[0].Port);
        return client;
    }

    public static ProduceRequest Produce(string topic, int partition = 0, int records = 1, int bytes = 1, short acks = -1)
    {
        using var batch = new RecordBatchBuilder();
        for (int i = 0; i < records; i++)
        {
            batch.Append(TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds(), null, new byte[bytes]);
        }

        return new() { Acks = acks, TimeoutMs = 60_000, TopicData = [new() { Name = topic, PartitionData = [new() { Index = partition, Records = batch.Build() }] }] };
    }

    public static FetchRequest Fetch(string topic, long offset, int waitMs = 60_000, int minBytes = 1, int maxBytes = 1 << 20) => new()
    {
        MaxWaitMs = waitMs,
        MinBytes = minBytes,
        Topics = [new() { Topic = topic, Partitions = [new() { FetchOffset = offset, PartitionMaxBytes = maxBytes }] }],
    };

    public async Task SendAsync<TResponse>(IRequest<TResponse> request, short version)
        where TResponse : IWireMessage<TResponse>
    {
        _lastKey = request.RequestKey;
        await new StreamConnection(Stream).SendRequestAsync(new RequestHeader(_lastKey, version, 1, clientId), request);
    }

    public async Task<TResponse> AskAsync<TResponse>(IRequest<TResponse> request, short version)
        where TResponse : IWireMessage<TResponse>
    {
        await SendAsync(request, version);
        return await ReceiveAsync<TResponse>(version);
    }

    public async Task<TResponse> ReceiveAsync<TResponse>(short version)
        where TResponse : IWireMessage<TResponse>
    {
        using var patience = new CancellationTokenSource(Eventually.Patience);
        return (await new StreamConnection(Stream, patience.Token).ReadAsync<TResponse>(_lastKey, version)).Response;
    }

    public async Task<RawClient> LogInAsync(string user, string? password = null)
    {
        await AskAsync(new SaslHandshakeRequest { Mechanism = "PLAIN" }, 1);
        await AskAsync(new SaslAuthenticateRequest { AuthBytes = Encoding.UTF8.GetBytes($"\0{user}\0{password ?? $"{user}-pw"}") }, 1);
        return this;
    }

    public void Dispose() => _tcp.Dispose();
}

/// <summary>Short forms for the console's JSON.</summary>
internal static class JsonReading
{
    /// <summary>The text of the value at a path such as <c>requests.0.error</c>; null if there is none.</summary>
    public static string? At(this JsonElement json, string path)
    {
        foreach (string step in path.Split('.'))
        {
            if (json.ValueKind == JsonValueKind.Array && int.TryParse(step, out int index) && index < json.GetArrayLength())
            {
                json = json[index];
            }
            else if (json.ValueKind != JsonValueKind.Object || !json.TryGetProperty(step, out json))
            {
                return null;
            }
        }

        return json.ToString();
    }

    /// <summary>Waits until the response has a value at a path, and returns that response.</summary>
    public static async Task<JsonElement> UntilAsync(this ConsoleHttp http, string address, string path, string? value)
    {
        JsonElement json = default;
        await Eventually.True(async () => (json = (await http.AskAsync("GET", address)).Json).At(path) == value, () => Task.FromResult($"{path} = {value} in {json}"), Eventually.Patience, TimeSpan.FromMilliseconds(20));
        return json;
    }
}
