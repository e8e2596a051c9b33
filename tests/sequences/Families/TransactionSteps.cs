using Compat.Wire.Records;

namespace Compat.Sequences.Tests;

/// <summary>Producers of both transaction protocols that replace each other, time out and repeat requests.</summary>
internal sealed class TransactionSteps(ClientContext context) : SequenceClient(context)
{
    private readonly Dictionary<string, Producer> _producers = [];

    /// <summary>The producers p and q compete for one transactional id.</summary>
    public static string TransactionOf(string? producer) => producer == "r" ? "y" : "x";

    [Step("start")]
    public async Task<object?> StartAsync(string producer, int protocol, int timeout = LongTransactionMs)
    {
        string id = Prefix + TransactionOf(producer);
        var response = await AskAsync(new InitProducerIdRequest { TransactionalId = id, TransactionTimeoutMs = timeout }, InitVersion(protocol));
        _producers[producer] = new(protocol, new(id, response.ProducerId, response.ProducerEpoch));
        return response.ErrorCode;
    }

    /// <summary>Asks for the next epoch, as a client does after an abortable error.</summary>
    [Step("recover")]
    public async Task<object?> RecoverAsync(string producer)
    {
        if (!_producers.TryGetValue(producer, out Producer? state))
        {
            return null;
        }

        InitProducerIdRequest request = new()
        {
            TransactionalId = state.Transaction,
            TransactionTimeoutMs = LongTransactionMs,
            ProducerId = state.Session.Id,
            ProducerEpoch = state.Session.Epoch,
        };
        return await PerformAsync(state, async () =>
        {
            var response = await AskAsync(request, InitVersion(state.Protocol));
            state.Adopt(response.ErrorCode, response.ProducerId, response.ProducerEpoch);
            return state.Answer("InitProducerId", response.FirstError());
        });
    }

    [Step("write")]
    public async Task<object?> WriteAsync(string producer, string topic, int partition, int count)
    {
        if (!_producers.TryGetValue(producer, out Producer? state))
        {
            return null;
        }

        string place = $"{topic}{partition}";
        if (state.Protocol == 1 && !state.Added.Contains(place) && await AddPartitionAsync(state, topic, partition) is [var refusal, ..])
        {
            return state.Answer("AddPartitionsToTxn", refusal);
        }

        state.Added.Add(place);
        int sequence = state.Session[topic, partition];
        byte[] batch = NewBatch(Enumerable.Repeat(new RecordShape("k", 5, 0), count), CompressionType.None, state.Session, sequence);
        var answer = await PerformAsync(state, async () =>
        {
            var result = await SendAsync(topic, partition, batch, state.Protocol == 1 ? 10 : 12, state.Transaction);
            return new(state.Answer("Produce", result.ErrorCode.KafkaName())) { ["offset"] = result.BaseOffset, ["sequence"] = sequence };
        });
        if (answer["error"] is "NONE")
        {
            state.Session[topic, partition] = sequence + count;
        }

        return answer;
    }

    [Step("send_offset")]
    public async Task<object?> SendOffsetAsync(string producer, string topic, int partition, long offset)
    {
        if (!_producers.TryGetValue(producer, out Producer? state))
        {
            return null;
        }

        AddOffsetsToTxnRequest addition = new() { TransactionalId = state.Transaction, ProducerId = state.Session.Id, ProducerEpoch = state.Session.Epoch, GroupId = Group };
        if (state.Protocol == 1 && (await AskAsync(addition, 3)).Errors() is [var refusal, ..])
        {
            return state.Answer("AddOffsetsToTxn", refusal);
        }

        state.Added.Add("offsets");
        TxnOffsetCommitRequest request = NewCommit(state.Session, topic, partition, offset);
        return await PerformAsync(state, async () => state.Answer("TxnOffsetCommit", (await AskAsync(request, state.Protocol == 1 ? 3 : 5)).FirstError()));
    }

    [Step("end")]
    public async Task<object?> EndAsync(string producer, bool commit)
    {
        if (!_producers.TryGetValue(producer, out Producer? state) || (state.Added.Count == 0 && (commit || state.Protocol == 1)))
        {
            return null;
        }

        EndTxnRequest request = state.Session.End(commit);
        state.Added.Clear();
        return await PerformAsync(state, async () =>
        {
            var response = await AskAsync(request, state.Protocol == 1 ? 3 : 5);
            state.Adopt(response.ErrorCode, response.ProducerId, response.ProducerEpoch);
            return state.Answer(commit ? "commit" : "abort", response.FirstError());
        });
    }

    /// <summary>The last request is retried, or an earlier one arrives late over an abandoned connection.</summary>
    [Step("repeat")]
    public async Task<object?> RepeatAsync(string producer, int back) =>
        _producers.TryGetValue(producer, out Producer? state) && state.Requests.Count >= back ? await RunAsync(state, state.Requests[^back]) : null;

    [Step("commit_plainly")]
    public async Task<object?> CommitPlainlyAsync(string topic, int partition, long offset) => (await AskAsync(NewCommit(topic, partition, offset), 8)).Errors();

    [Step("describe", IsQuery = true)]
    public async Task<object?> DescribeAsync(string transaction)
    {
        var found = await TransactionAtRestAsync(Prefix + transaction);
        var listed = await AskAsync(new ListTransactionsRequest { ProducerIdFilters = [found.ProducerId] }, 1);
        return new
        {
            Error = found.ErrorCode,
            State = found.TransactionState,
            Timeout = found.TransactionTimeoutMs,
            Listed = listed.TransactionStates.Where(each => each.TransactionalId == Prefix + transaction).Select(each => each.TransactionState),
            Owners = _producers.Where(each => each.Value.Session.Id == found.ProducerId && each.Value.Session.Epoch == found.ProducerEpoch).Select(each => each.Key).Sorted(),
            Partitions = found.Topics.SelectMany(topic => topic.Partitions, (topic, partition) => $"{TopicOf(topic.Topic)}{partition}").Sorted(),
        };
    }

    [Step("open_transactions", IsQuery = true)]
    public async Task<object?> OpenTransactionsAsync(string topic, int partition) =>
        (await ProducersOfAsync(topic, partition)).ActiveProducers.Select(each => each.CurrentTxnStartOffset).Where(offset => offset >= 0).Order().ToList();

    private static int InitVersion(int protocol) => protocol == 1 ? 4 : 5;

    private async Task<string[]> AddPartitionAsync(Producer producer, string topic, int partition)
    {
        AddPartitionsToTxnRequest request = new()
        {
            V3AndBelowTransactionalId = producer.Transaction,
            V3AndBelowProducerId = producer.Session.Id,
            V3AndBelowProducerEpoch = producer.Session.Epoch,
            V3AndBelowTopics = [new() { Name = Prefix + topic, Partitions = [partition] }],
        };
        return (await AskAsync(request, 3)).Errors();
    }

    /// <summary>Sends a request that the step `repeat` can send again.</summary>
    private Task<Dictionary<string, object>> PerformAsync(Producer producer, Func<Task<Dictionary<string, object>>> request)
    {
        producer.Requests.Add(request);
        return RunAsync(producer, request);
    }

    private async Task<Dictionary<string, object>> RunAsync(Producer producer, Func<Task<Dictionary<string, object>>> request)
    {
        var answer = await request();
        answer["state"] = (await TransactionAtRestAsync(producer.Transaction)).TransactionState;
        return answer;
    }

    private sealed class Producer(int protocol, ProducerSession session)
    {
        public int Protocol => protocol;

        public ProducerSession Session { get; private set; } = session;

        public string Transaction => Session.TransactionalId!;

        public HashSet<string> Added { get; } = [];

        public List<Func<Task<Dictionary<string, object>>>> Requests { get; } = [];

        public Dictionary<string, object> Answer(string request, string error) => new() { ["request"] = request, ["protocol"] = protocol, ["error"] = error };

        public void Adopt(ErrorCode error, long id, short epoch)
        {
            if (error == ErrorCode.None && epoch > Session.Epoch)
            {
                Session = new(Transaction, id, epoch);
                Added.Clear();
            }
        }
    }
}
