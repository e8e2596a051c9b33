using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Load.Bare;

/// <summary>One client: a thread that receives, works and answers, one request after another.</summary>
internal sealed class BareConnection
{
    private const int NodeId = 1;
    private static readonly (ApiKey Key, short Min, short Max)[] Versions =
    [
        (ApiKey.Produce, 3, 9), (ApiKey.Fetch, 4, 11), (ApiKey.ListOffsets, 1, 5), (ApiKey.Metadata, 0, 9),
        (ApiKey.FindCoordinator, 0, 2), (ApiKey.ApiVersions, 0, 3), (ApiKey.DeleteTopics, 1, 6),
    ];

    private readonly BareServer _server;
    private readonly Stream _stream;
    private readonly BareResponse _output;

    // The request with its length, as the followers get it.
    private byte[] _frame = new byte[2 * 1024 * 1024];
    private BareFollowers? _followers;

    /// <summary>Serves the client at the other end of a stream, which is the connection's own from now on.</summary>
    public BareConnection(BareServer server, Stream stream)
    {
        _server = server;
        _stream = stream;
        _output = new BareResponse(stream);
    }

    public void Run()
    {
        try
        {
            while (TryReceive(0, sizeof(int)))
            {
                var size = BinaryPrimitives.ReadInt32BigEndian(_frame);
                if (_frame.Length < sizeof(int) + size)
                {
                    Array.Resize(ref _frame, sizeof(int) + size);
                }

                if (!TryReceive(sizeof(int), size))
                {
                    return;
                }

                Carry(_frame.AsMemory(sizeof(int), size));
            }
        }
        catch (IOException)
        {
            // The client has gone.
        }
        finally
        {
            _followers?.Dispose();
            _stream.Dispose();
        }
    }

    /// <summary>Whether so many bytes came before the client ended.</summary>
    private bool TryReceive(int start, int bytes) => _stream.ReadAtLeast(_frame.AsSpan(start, bytes), bytes, throwOnEndOfStream: false) == bytes;

    private void Carry(ReadOnlyMemory<byte> frame)
    {
        var reader = new WireReader(frame);
        var header = RequestHeader.Read(ref reader);
        switch (header.Key)
        {
            case ApiKey.Produce:
                Produce(ProduceRequest.Read(ref reader, header.Version), header);
                break;
            case ApiKey.Fetch:
                Fetch(FetchRequest.Read(ref reader, header.Version), header);
                break;
            case ApiKey.ListOffsets:
                Send(ListOffsets(ListOffsetsRequest.Read(ref reader, header.Version)), header);
                break;
            case ApiKey.Metadata:
                Send(Metadata(MetadataRequest.Read(ref reader, header.Version)), header);
                break;
            case ApiKey.FindCoordinator:
                Send(new FindCoordinatorResponse { NodeId = NodeId, Host = "127.0.0.1", Port = _server.Port }, header);
                break;
            case ApiKey.DeleteTopics:
                _server.DeleteTopics();
                Send(new DeleteTopicsResponse(), header);
                break;
            case ApiKey.ApiVersions:
                Send(ApiVersions(header.Version), header);
                break;
            default:
                _stream.Close();
                break;
        }
    }

    private static ApiVersionsResponse ApiVersions(short version)
    {
        var response = new ApiVersionsResponse { ErrorCode = version > 3 ? ErrorCode.UnsupportedVersion : ErrorCode.None };
        foreach (var (key, min, max) in Versions)
        {
            response.ApiKeys.Add(new() { ApiKey = (short)key, MinVersion = min, MaxVersion = max });
        }

        return response;
    }

    private MetadataResponse Metadata(MetadataRequest request)
    {
        var response = new MetadataResponse { ControllerId = NodeId, ClusterId = "bare" };
        response.Brokers.Add(new() { NodeId = NodeId, Host = "127.0.0.1", Port = _server.Port });
        foreach (var topic in request.Topics ?? [])
        {
            var described = new MetadataResponse.MetadataResponseTopic { Name = topic.Name };
            for (var partition = 0; partition < _server.Partitions; partition++)
            {
                described.Partitions.Add(new() { PartitionIndex = partition, LeaderId = NodeId, ReplicaNodes = [NodeId], IsrNodes = [NodeId] });
            }

            response.Topics.Add(described);
        }

        return response;
    }

    private void Produce(ProduceRequest request, RequestHeader header)
    {
        var response = new ProduceResponse();
        foreach (var topic in request.TopicData)
        {
            var results = new ProduceResponse.TopicProduceResponse { Name = topic.Name };
            response.Responses.Add(results);
            foreach (var data in topic.PartitionData)
            {
                var batch = MemoryMarshal.AsMemory(data.Records.Memory).Span;
                var offset = _server.Discards ? 0 : _server.FindOrAdd(topic.Name, data.Index).Append(batch);
                results.PartitionResponses.Add(new() { Index = data.Index, BaseOffset = offset });
            }
        }

        if (_server.Followers.Count > 0)
        {
            Replicate(request, response);
        }

        if (request.Acks != 0)
        {
            Send(response, header);
        }
    }

    /// <summary>Reads the records from their files for each follower, as a leader does for a fetch, and waits until all followers have written them.</summary>
    private void Replicate(ProduceRequest request, ProduceResponse response)
    {
        _followers ??= new BareFollowers(_server.Followers);
        for (var follower = 0; follower < _followers.Count; follower++)
        {
            foreach (var (topic, results) in request.TopicData.Zip(response.Responses))
            {
                foreach (var (data, result) in topic.PartitionData.Zip(results.PartitionResponses))
                {
                    _server.Find(topic.Name, data.Index)?.ReadBatch(result.BaseOffset, MemoryMarshal.AsMemory(data.Records.Memory).Span);
                }
            }

            _followers.Send(follower, _frame.AsSpan(0, sizeof(int) + BinaryPrimitives.ReadInt32BigEndian(_frame)));
        }

        if (request.Acks != 0)
        {
            _followers.WaitForResponses();
        }
    }

    /// <summary>Answers with what there is, or when there is more, or after the longest wait. Looks at the first partition only when it waits.</summary>
    private void Fetch(FetchRequest request, RequestHeader header)
    {
        var topic = request.Topics.FirstOrDefault();
        var wait = new BareWait(request.MaxWaitMs, () => Answer(request, header));
        if (topic is null || topic.Partitions is not [var first, ..]
            || _server.Find(topic.Topic, first.Partition)?.TryWait(first.FetchOffset, wait) != true)
        {
            wait.End();
        }
    }

    private void Answer(FetchRequest request, RequestHeader header)
    {
        try
        {
            Send(Read(request), header);
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            // The client, or the server with its files, has gone while the fetch waited.
        }
    }

    private FetchResponse Read(FetchRequest request)
    {
        var response = new FetchResponse();
        foreach (var topic in request.Topics)
        {
            var results = new FetchResponse.FetchableTopicResponse { Topic = topic.Topic };
            response.Responses.Add(results);
            foreach (var partition in topic.Partitions)
            {
                var log = _server.Find(topic.Topic, partition.Partition);
                var end = log?.NextOffset ?? 0;
                results.Partitions.Add(new()
                {
                    PartitionIndex = partition.Partition,
                    HighWatermark = end,
                    LastStableOffset = end,
                    LogStartOffset = 0,
                    Records = log?.Slice(partition.FetchOffset, partition.PartitionMaxBytes) ?? RecordsPayload.Empty,
                });
            }
        }

        return response;
    }

    private ListOffsetsResponse ListOffsets(ListOffsetsRequest request)
    {
        const long Earliest = -2;
        var response = new ListOffsetsResponse();
        foreach (var topic in request.Topics)
        {
            var results = new ListOffsetsResponse.ListOffsetsTopicResponse { Name = topic.Name };
            response.Topics.Add(results);
            foreach (var partition in topic.Partitions)
            {
                var offset = partition.Timestamp == Earliest ? 0 : _server.Find(topic.Name, partition.PartitionIndex)?.NextOffset ?? 0;
                results.Partitions.Add(new() { PartitionIndex = partition.PartitionIndex, Offset = offset });
            }
        }

        return response;
    }

    /// <summary>Sends an answer from whichever thread has it.</summary>
    private void Send<TResponse>(TResponse response, RequestHeader header)
        where TResponse : IWireMessage<TResponse>
    {
        lock (_output)
        {
            _output.Send(response, header);
        }
    }
}
