using Compat.Brokers.Tests.Transport;
using Compat.Coordination.Transactions;
using Compat.Log.Configuration;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Brokers.Tests.Data;

/// <summary>
/// An idempotent or transactional producer with five requests in flight, while its partition changes between any two of them. Every batch
/// must be stored once and in order. Like Java's producer, it retries a batch only when all earlier ones are acknowledged.
/// </summary>
internal sealed class ProducerOrderModel : IAsyncDisposable
{
    private const string Topic = "model";
    private const int Steps = 200;
    private const int MaxInFlight = 5;
    private const int MaxSecondsToFinish = 40;
    private const short FirstWithTopicIds = 13;

    private readonly Random _random;
    private readonly FaultyStorage _disk = new(new MemoryStorage(TimeProvider.System));
    private readonly DataFixture _broker;
    private readonly short _version;
    private readonly bool _isTransactional;
    private readonly bool _isCluster;
    private readonly List<Batch> _unacknowledged = [];
    private readonly Queue<(Batch Batch, Uuid TopicId)> _requests = [];
    private readonly Queue<(Batch Batch, ErrorCode Error)> _responses = [];
    private readonly Queue<(Batch Batch, ErrorCode Error)> _responsesOfFormerLeader = [];
    private readonly List<string> _history = [];
    private Partition? _partition;
    private Action? _endFault;
    private ulong _topicGeneration = 1;
    private int _batchCount;
    private int _nextToSend;
    private int _nextToStore;

    public ProducerOrderModel(int seed)
    {
        _random = new Random(seed);
        _version = (short)_random.Next(11, 14);
        _isTransactional = _random.Next(2) == 0;
        _isCluster = _random.Next(2) == 0;
        _broker = new DataFixture(partitions: 1, storage: _disk);
        _endFault = CreateTopic;
        if (_isCluster)
        {
            _broker.AddBroker(2);
        }
    }

    private Uuid TopicId => new(99, _topicGeneration);

    public async Task RunAsync()
    {
        for (int step = 0; step < Steps; step++)
        {
            switch (_random.Next(20))
            {
                case < 6: Send(toFormerLeader: _isCluster && _random.Next(6) == 0); break;
                case < 11: await HandleRequestAsync(isResponseLost: _random.Next(10) == 0); break;
                case < 15: Receive(_responses); break;
                case < 16: Receive(_responsesOfFormerLeader); break;
                case < 18: EndFault(); break;
                default: ChangePartition(); break;
            }
        }

        EndFault();
        for (int second = 0; _unacknowledged.Count > 0; second++)
        {
            Check(second < MaxSecondsToFinish, "The producer makes no progress.");
            _broker.Time.Advance(TimeSpan.FromSeconds(1));
            Retry(toFormerLeader: false);
            await HandleRequestAsync(isResponseLost: false);
            Receive(_responses);
            Receive(_responsesOfFormerLeader);
        }
    }

    public ValueTask DisposeAsync()
    {
        _disk.Heal();
        return _broker.DisposeAsync();
    }

    private void Send(bool toFormerLeader)
    {
        bool isWindowFull = _unacknowledged.Exists(each => _batchCount - each.Number >= MaxInFlight);
        if (isWindowFull || _unacknowledged.Exists(each => !each.IsInFlight))
        {
            Retry(toFormerLeader);
            return;
        }

        var batch = new Batch(_batchCount, _nextToSend, _random.Next(1, 4));
        _batchCount++;
        _nextToSend += batch.Count;
        _unacknowledged.Add(batch);
        Transmit(batch, toFormerLeader);
    }

    private void Retry(bool toFormerLeader)
    {
        if (_unacknowledged is [{ IsInFlight: false } first, ..])
        {
            Transmit(first, toFormerLeader);
        }
    }

    private void Transmit(Batch batch, bool toFormerLeader)
    {
        batch.IsInFlight = true;
        if (toFormerLeader)
        {
            _history.Add($"{batch.Sequence}: sent to a former leader");
            _responsesOfFormerLeader.Enqueue((batch, ErrorCode.NotLeaderOrFollower));
            return;
        }

        _requests.Enqueue((batch, TopicId));
    }

    private void Receive(Queue<(Batch Batch, ErrorCode Error)> responses)
    {
        if (!responses.TryDequeue(out (Batch Batch, ErrorCode Error) response))
        {
            return;
        }

        response.Batch.IsInFlight = false;
        if (response.Error == ErrorCode.None)
        {
            _unacknowledged.Remove(response.Batch);
        }
    }

    private async Task HandleRequestAsync(bool isResponseLost)
    {
        if (!_requests.TryDequeue(out (Batch Batch, Uuid TopicId) request))
        {
            return;
        }

        // Each request has its own connection, so the order cannot depend on the state of one.
        using TestClient client = await _broker.ConnectAsync();

        // Only Java's client sends a batch while the preceding one waits at a former leader. A single broker keeps the order for every client.
        string software = _isCluster ? "apache-kafka-java" : "other";
        await client.AskAsync<ApiVersionsRequest, ApiVersionsResponse>(new() { ClientSoftwareName = software, ClientSoftwareVersion = "1" }, 3);
        Batch batch = request.Batch;
        long end = _partition?.Log.LogEndOffset ?? 0;
        ProduceResponse response = await client.AskAsync<ProduceRequest, ProduceResponse>(RequestOf(batch, request.TopicId), _version);
        ErrorCode error = response.Responses[0].PartitionResponses[0].ErrorCode;
        _history.Add($"{batch.Sequence}: {error}");
        if (_partition?.Log.LogEndOffset > end)
        {
            Check(batch.Sequence == _nextToStore, $"Batch {batch.Sequence} was stored in place of batch {_nextToStore}.");
            _nextToStore += batch.Count;
        }

        bool isAfterGap = error == ErrorCode.OutOfOrderSequenceNumber && batch.Sequence > _nextToStore;
        bool isStored = error == ErrorCode.None && batch.Sequence < _nextToStore;
        Check(isStored || isAfterGap || error.IsRetriable(), $"Batch {batch.Sequence} got {error}.");
        _responses.Enqueue((batch, isResponseLost ? ErrorCode.RequestTimedOut : error));
    }

    private ProduceRequest RequestOf(Batch batch, Uuid topicId)
    {
        using var builder = new RecordBatchBuilder { ProducerId = 7, ProducerEpoch = 0, BaseSequence = batch.Sequence, IsTransactional = _isTransactional };
        byte[] records = DataFixture.BatchOf(builder, [.. Enumerable.Repeat("value", batch.Count)]);
        ProduceRequest.TopicProduceData topic = _version >= FirstWithTopicIds ? new() { TopicId = topicId } : new() { Name = Topic };
        topic.PartitionData = [new() { Index = 0, Records = records }];
        return new() { TransactionalId = _isTransactional ? "t" : null, Acks = -1, TimeoutMs = 1000, TopicData = [topic] };
    }

    private void ChangePartition()
    {
        EndFault();

        // No broker can recognize the retry of a batch whose producer state is gone.
        bool mayForget = _unacknowledged.TrueForAll(batch => batch.Sequence >= _nextToStore);
        Action change = _random.Next(10) switch
        {
            < 3 when mayForget => DeleteTopic,
            3 when mayForget => _partition!.Log.RemoveIdleProducers,
            4 => EmptyTopic,
            5 => FillDisk,
            6 when _isTransactional => StopCoordinator,
            7 when _isCluster => RequireMissingReplica,
            8 => Pause,
            _ => RemoveLeader,
        };
        _history.Add(change.Method.Name);
        change();
    }

    private void EndFault()
    {
        _endFault?.Invoke();
        _endFault = null;
    }

    private void CreateTopic() => _partition = _broker.AddReplicated(Topic, TopicId, _isCluster ? [1, 2] : [1], isr: [1]);

    private void DeleteTopic()
    {
        _broker.RemoveTopic(TopicId);
        _partition = null;
        _topicGeneration++;
        _endFault = CreateTopic;
    }

    private void EmptyTopic() => Assert.Equal(ErrorCode.None, _partition!.DeleteRecordsBefore(-1).ErrorCode);

    private void Pause() => _broker.Time.Advance(TimeSpan.FromSeconds(_random.Next(15)));

    private void RemoveLeader()
    {
        _broker.Elect(TopicId, _isCluster ? 2 : PartitionRegistration.NoLeader);
        _endFault = () => _broker.Elect(TopicId, 1);
    }

    private void FillDisk()
    {
        _disk.Fault = (operation, path) =>
            operation == StorageOperation.Write && path.EndsWith(".log", StringComparison.Ordinal) ? new StorageFullException(path) : null;
        _endFault = _disk.Heal;
    }

    private void StopCoordinator()
    {
        _broker.Participation.Answer = _ => Task.FromResult(new AddPartitionsResult(ErrorCode.CoordinatorNotAvailable));
        _endFault = () => _broker.Participation.Answer = _ => Task.FromResult(new AddPartitionsResult(ErrorCode.None));
    }

    private void RequireMissingReplica()
    {
        _broker.Configure(Topic, LogConfig.Default with { MinInsyncReplicas = 2 });
        _endFault = () => _broker.Configure(Topic, LogConfig.Default);
    }

    private void Check(bool condition, string problem)
    {
        if (!condition)
        {
            Assert.Fail($"{problem} Version {_version}, transactional: {_isTransactional}, cluster: {_isCluster}.\n{string.Join('\n', _history)}");
        }
    }

    private sealed class Batch(int number, int sequence, int count)
    {
        public int Number => number;

        public int Sequence => sequence;

        public int Count => count;

        public bool IsInFlight { get; set; }
    }
}
