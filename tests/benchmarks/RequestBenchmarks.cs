using System.Net;
using BenchmarkDotNet.Attributes;
using Compat.Brokers.Hosting;
using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Log;
using Compat.Wire;
using Microsoft.Extensions.Logging.Abstractions;

namespace Compat.Benchmarks.Tests;

/// <summary>
/// Requests on their whole way through an embedded broker, from their bytes to those of their answers. A connection carries
/// many, and what it takes itself is spread over them.
/// </summary>
[MemoryDiagnoser]
public class RequestBenchmarks
{
    private const int RequestsAConnection = 200;
    private const int BytesUntilCut = 32 << 20;

    private readonly ConnectionInfo _info = new(1, "PLAINTEXT", new(IPAddress.Loopback, 9092), new(IPAddress.Loopback, 1));
    private EmbeddedBroker _broker = null!;
    private RequestDispatcher _dispatcher = null!;
    private PartitionLog _log = null!;
    private byte[] _produceOfOne = null!;
    private byte[] _produceOfMany = null!;
    private byte[] _fetch = null!;
    private byte[] _commit = null!;

    [GlobalSetup]
    public async Task StartAsync()
    {
        _broker = await EmbeddedBroker.StartAsync();
        _dispatcher = new RequestDispatcher(ApiHandlerList.Create(_broker.Parts), TimeProvider.System, _broker.Parts.DeferredWork);
        _produceOfOne = Frame(ApiKey.Produce, Samples.ProduceVersion, Samples.Produce(Samples.Batch(1), _broker.TopicId));
        _produceOfMany = Frame(ApiKey.Produce, Samples.ProduceVersion, Samples.Produce(Samples.Batch(100), _broker.TopicId));
        _fetch = Frame(ApiKey.Fetch, Samples.FetchVersion, Samples.Fetch(partitions: 1, _broker.TopicId));
        _commit = Frame(ApiKey.OffsetCommit, Samples.CommitVersion, Samples.Commit());
        _log = _broker.Log;
        _broker.Append(Samples.Batch(16));
    }

    [GlobalCleanup]
    public async Task StopAsync() => await _broker.DisposeAsync();

    [Benchmark(OperationsPerInvoke = RequestsAConnection), Allocates(1100)]
    public long Produce1Record() => Carry(_produceOfOne);

    [Benchmark(OperationsPerInvoke = RequestsAConnection), Allocates(1100)]
    public long Produce100Records() => Carry(_produceOfMany);

    [Benchmark(OperationsPerInvoke = RequestsAConnection), Allocates(2400)]
    public long Fetch16KiB() => Carry(_fetch);

    [Benchmark(OperationsPerInvoke = RequestsAConnection), Allocates(2300)]
    public long CommitAnOffset() => Carry(_commit);

    private long Carry(byte[] frame)
    {
        // Without this, a long run would fill the disk.
        if (_log.Size > BytesUntilCut)
        {
            _log.TruncateTo(0);
        }

        var channel = new ReplayChannel(frame, RequestsAConnection);
        var connection = new Connection(channel, _info, int.MaxValue, _dispatcher, TimeProvider.System, NullLogger.Instance);
        Task served = connection.RunAsync();
        if (!served.IsCompletedSuccessfully || channel.Answered <= RequestsAConnection)
        {
            throw new InvalidOperationException("something was handed to another thread, or not answered");
        }

        return channel.Answered;
    }

    private static byte[] Frame(ApiKey key, short version, IWireMessage request) => RequestFrame.Encode(new RequestHeader(key, version, 1, "client"), request);
}
