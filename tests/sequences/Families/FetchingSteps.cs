using System.Diagnostics;

namespace Compat.Sequences.Tests;

/// <summary>Consumers with incremental fetch sessions. An answer is what the consumer knows after a response.</summary>
internal sealed class FetchingSteps(ClientContext context) : SequenceClient(context)
{
    private const int LongWaitMs = 20_000;

    private readonly Dictionary<string, SessionConsumer> _consumers = [];

    // Unlike the administrator, consumers still use the ids of deleted topics.
    private readonly Dictionary<Uuid, string> _topicNames = [];

    [Step("open")]
    public void Open(string consumer, int version, sbyte isolation) => _consumers[consumer] = new(Prefix, version, isolation);

    [Step("seek")]
    public async Task SeekAsync(string consumer, string topic, int partition, int percent, int limit)
    {
        _consumers[consumer].Wanted[new(topic, partition)] = new(IdOf(topic), await OffsetAtAsync(topic, partition, percent), limit);
        Refresh(consumer);
    }

    /// <summary>The consumer learns the topics' current ids.</summary>
    [Step("refresh")]
    public void Refresh(string consumer)
    {
        var wanted = _consumers[consumer].Wanted;
        foreach (TopicPartition place in wanted.Keys.ToList())
        {
            wanted[place] = wanted[place] with { TopicId = IdOf(place.Topic) };
            _topicNames[IdOf(place.Topic)] = place.Topic;
        }
    }

    [Step("forget")]
    public void Forget(string consumer, string topic, int partition)
    {
        _consumers[consumer].Wanted.Remove(new(topic, partition));
        _consumers[consumer].Known.Remove($"{topic}{partition}");
    }

    /// <summary>Without <paramref name="keep"/>, the consumer discards the records and stays at its positions.</summary>
    [Step("poll")]
    public async Task<object?> PollAsync(string consumer, int limit = Megabyte, bool keep = true)
    {
        SessionConsumer state = _consumers[consumer];
        return state.Wanted.Count == 0 ? null : await LearnAsync(state, await AskAsync(state.NextRequest(limit), state.Version, consumer), keep);
    }

    /// <summary>The consumer catches up and waits. Then a record becomes readable, by a write or by a commit.</summary>
    [Step("wake")]
    public async Task<object?> WakeAsync(string consumer, string topic, int partition)
    {
        SessionConsumer state = _consumers[consumer];
        if (!state.Wanted.ContainsKey(new(topic, partition)))
        {
            return null;
        }

        Json last;
        do
        {
            last = Json.Of(await PollAsync(consumer));
        }
        while (last["records"].Keys.Length > 0);

        bool isBlocked = state.Isolation == ReadCommitted && state.Known.Values.Any(known => known.Stable < known.End);
        if (last["error"].Text != "NONE" || last["failures"].Keys.Length > 0 || isBlocked)
        {
            return last;
        }

        Stopwatch waited = Stopwatch.StartNew();
        await ConnectionOf(consumer).SendAsync(state.NextRequest(waitMs: LongWaitMs), state.Version);
        await Polling.PauseAsync(IsPatient ? 500 : 50);
        await AppendAsync(topic, partition, [new("k", 5, -1)], writer: state.Isolation == ReadCommitted ? "waker" : null);
        await FinishAsync("waker", commit: true);
        var answer = await LearnAsync(state, await ConnectionOf(consumer).ReceiveAsync<FetchResponse>(), keep: true);
        answer["woken"] = waited.ElapsedMilliseconds < LongWaitMs / 2;
        return answer;
    }

    [Step("lose_response")]
    public async Task LoseResponseAsync(string consumer)
    {
        SessionConsumer state = _consumers[consumer];
        if (state.Wanted.Count > 0)
        {
            await AskAsync(state.NextRequest(), state.Version, consumer);
        }
    }

    [Step("reconnect")]
    public void Reconnect(string consumer, bool resume)
    {
        Disconnect(consumer);
        if (!resume)
        {
            _consumers[consumer].Epoch = 0;
        }
    }

    private async Task<Dictionary<string, object>> LearnAsync(SessionConsumer state, FetchResponse response, bool keep)
    {
        if (response.ErrorCode != ErrorCode.None)
        {
            state.Epoch = 0;
            return new() { ["error"] = response.ErrorCode };
        }

        state.SessionId = response.SessionId;
        state.Epoch = response.SessionId == 0 ? 0 : state.Epoch + 1;
        Dictionary<string, object> records = [];
        Dictionary<string, ErrorCode> failures = [];
        foreach (var topic in response.Responses)
        {
            foreach (var part in topic.Partitions)
            {
                TopicPartition place = new(_topicNames.GetValueOrDefault(topic.TopicId) ?? TopicOf(topic.Topic, topic.TopicId), part.PartitionIndex);
                long next = await ReadAsync(place, part, state.Wanted[place].Offset);
                if (keep)
                {
                    state.Wanted[place] = state.Wanted[place] with { Offset = next };
                }
            }
        }

        var known = state.Known.ToDictionary(each => each.Key, each => new[] { each.Value.Start, each.Value.Stable, each.Value.End });
        return new() { ["error"] = response.ErrorCode, ["session"] = state.SessionId != 0, ["records"] = records, ["failures"] = failures, ["known"] = known };

        async Task<long> ReadAsync(TopicPartition place, FetchResponse.PartitionData part, long offset)
        {
            string name = $"{place.Topic}{place.Partition}";
            if (part.ErrorCode != ErrorCode.None)
            {
                failures[name] = part.ErrorCode;
                state.Known.Remove(name);
                return part.ErrorCode == ErrorCode.OffsetOutOfRange ? Math.Max(0, await StartOffsetAsync(place.Topic, place.Partition)) : offset;
            }

            state.Known[name] = (part.LogStartOffset, part.LastStableOffset, part.HighWatermark);
            long next = part.NextPosition(offset);
            if (next > offset)
            {
                records[name] = new { Values = part.VisibleFrom(offset).ConvertAll(record => record.Value), Next = next };
            }

            return next;
        }
    }
}
