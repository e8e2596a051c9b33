namespace Compat.Sequences.Tests;

/// <summary>The workers of a share group on one partition, and their operator.</summary>
internal sealed class ShareSteps(ClientContext context) : CleanupSteps(context)
{
    private const int ShortLockMs = 2000;
    private const int MostErrors = 4;

    private readonly SortedDictionary<string, SequenceWorker> _workers = new(StringComparer.Ordinal);
    private ulong _starts;

    // No response shows when a broker has released the records of a closed session, or has applied a new start offset.
    private int SettleMs => IsPatient ? 1500 : 300;

    [Step("configure_group")]
    public Task<object?> ConfigureGroupAsync(Dictionary<string, object?> settings) => ApplyAsync(GroupResource, Group, settings);

    [Step("take")]
    public async Task<object?> TakeAsync(string worker, int? most) => await ReceiveAsync(WorkerOf(worker), most, []);

    /// <summary>Applies the verdicts in turn to the records that the worker holds.</summary>
    [Step("acknowledge")]
    public async Task<object?> AcknowledgeAsync(string worker, Verdict?[] verdicts, bool inFetch)
    {
        SequenceWorker state = WorkerOf(worker);
        var chosen = state.Held.Select((offset, index) => (Offset: offset, Verdict: verdicts[index % verdicts.Length]))
            .Where(each => each.Verdict is not null)
            .ToDictionary(each => each.Offset, each => each.Verdict!.Value);
        if (chosen.Count == 0 || !state.HasSession)
        {
            return null;
        }

        state.Held.ExceptWith(chosen.Keys.Where(offset => chosen[offset] != Verdict.Renew));
        state.LastVerdicts = chosen;
        if (inFetch && state.IsMember && !chosen.ContainsValue(Verdict.Renew))
        {
            return await ReceiveAsync(state, most: null, chosen);
        }

        return new { Errors = await state.AcknowledgeAsync(chosen) };
    }

    [Step("acknowledge_again")]
    public async Task<object?> AcknowledgeAgainAsync(string worker) =>
        WorkerOf(worker) is { HasSession: true, LastVerdicts: { } verdicts } state ? new { Errors = await state.AcknowledgeAsync(verdicts) } : null;

    [Step("close")]
    public async Task<object?> CloseAsync(string worker, bool crash = false)
    {
        SequenceWorker state = WorkerOf(worker);
        _workers.Remove(worker);
        string[] errors = state.HasSession && !crash ? await state.CloseSessionAsync() : [];
        Disconnect(worker);
        if (state.IsMember)
        {
            await AskAsync(new ShareGroupHeartbeatRequest { GroupId = Group, MemberId = state.Id, MemberEpoch = -1 }, 1);
        }

        await Polling.PauseAsync(state.HasSession || state.Held.Count > 0 ? SettleMs : 0);
        return errors;
    }

    /// <summary>The worker takes a record and lets its lock expire.</summary>
    [Step("stall")]
    public async Task<object?> StallAsync(string worker)
    {
        await ConfigureGroupAsync(new() { [LockDuration] = ShortLockMs });
        Delivery delivery = await ReceiveAsync(WorkerOf(worker), most: 1, []);
        await ConfigureGroupAsync(new() { [LockDuration] = null });
        await Polling.PauseAsync(delivery.Records.Length > 0 ? ShortLockMs + (3 * SettleMs) : 0);
        return delivery;
    }

    /// <summary>The workers accept everything. The answer has the lag that remains.</summary>
    [Step("drain")]
    public async Task<object?> DrainAsync(string worker)
    {
        Delivery delivery = await ReceiveAsync(WorkerOf(worker), most: null, []);
        foreach (string name in _workers.Keys)
        {
            await AcknowledgeAsync(name, [Verdict.Accept], inFetch: false);
        }

        return await Polling.UntilAsync<object>(async () => new { delivery.Records, delivery.Errors, Lag = Json.Of(await ProgressAsync())["lag"] }, Expected.Accepts, CatchUpMs);
    }

    [Step("replace_topic")]
    public async Task<object?> ReplaceTopicAsync()
    {
        await CloseAllAsync();
        return await RecreateAsync(Topic, 1, Idle);
    }

    [Step("move")]
    public async Task<object?> MoveAsync(int percent)
    {
        long offset = Math.Max(await OffsetAtAsync(Topic, 0, percent), await StartOffsetAsync(Topic, 0));
        AlterShareGroupOffsetsRequest request = new() { GroupId = Group, Topics = [new() { TopicName = Prefix + Topic, Partitions = [new() { StartOffset = offset }] }] };
        var response = await AskAsync(request, 0);
        await Polling.PauseAsync(SettleMs);
        return new { Offset = offset, Errors = response.Errors() };
    }

    /// <summary>The workers close first. Kafka ignores a reset while a session is open, so it cannot judge that case.</summary>
    [Step("reset")]
    public async Task<object?> ResetAsync(int percent)
    {
        await CloseAllAsync();
        return await MoveAsync(percent);
    }

    [Step("erase")]
    public async Task<object?> EraseAsync(bool wholeGroup)
    {
        await CloseAllAsync();
        return wholeGroup
            ? await DeleteGroupAsync()
            : (await AskAsync(new DeleteShareGroupOffsetsRequest { GroupId = Group, Topics = [new() { TopicName = Prefix + Topic }] }, 0)).FirstError();
    }

    [Step("progress", IsQuery = true)]
    public async Task<object?> ProgressAsync()
    {
        DescribeShareGroupOffsetsRequest request = new() { Groups = [new() { GroupId = Group, Topics = [new() { TopicName = Prefix + Topic, Partitions = [0] }] }] };
        var group = (await AskAsync(request, 1)).Groups[0];
        return group.Topics.SelectMany(topic => topic.Partitions).FirstOrDefault() is { } part
            ? new { Error = part.ErrorCode, Start = part.StartOffset, part.Lag }
            : new { Error = group.ErrorCode };
    }

    /// <summary>The workers close first, because it is a race whether a stopping broker counts their deliveries.</summary>
    public override Task BeforeRestartAsync() => CloseAllAsync();

    public override async Task AfterRestartAsync()
    {
        await base.AfterRestartAsync();
        await ProgressAsync();
    }

    // An acquired offset without a value is a marker, or compaction has removed its record.
    private static IEnumerable<Acquired> AcquiredIn(ShareFetchResponse response) =>
        from part in response.Responses.SelectMany(topic => topic.Partitions)
        let values = part.Records.Batches().Where(batch => !batch.IsControl).SelectMany(batch => batch.Decode()).ToLookup(record => record.Offset, record => record.Value)
        from run in part.AcquiredRecords
        from offset in Enumerable.Sequence(run.FirstOffset, run.LastOffset, 1)
        select new Acquired(offset, values[offset].LastOrDefault(), run.DeliveryCount);

    private SequenceWorker WorkerOf(string name)
    {
        if (!_workers.ContainsKey(name))
        {
            _starts++;
            _workers[name] = new(Group, new Uuid(1, _starts).ToString(), IdOf(Topic), ConnectionOf(name));
        }

        return _workers[name];
    }

    private async Task CloseAllAsync()
    {
        foreach (string name in _workers.Keys.ToList())
        {
            await CloseAsync(name);
        }
    }

    private Task<bool> JoinAsync(SequenceWorker worker)
    {
        ShareGroupHeartbeatRequest request = new() { GroupId = Group, MemberId = worker.Id, SubscribedTopicNames = [Prefix + Topic] };
        return Polling.UntilAsync(HeartbeatAsync, isAssigned => isAssigned);

        async Task<bool> HeartbeatAsync()
        {
            var response = await AskAsync(request, 1);
            request.MemberEpoch = response.MemberEpoch;
            return response.Assignment?.TopicPartitions.Count > 0;
        }
    }

    /// <summary>Fetches until nothing comes, or until the worker has enough new records.</summary>
    private async Task<Delivery> ReceiveAsync(SequenceWorker worker, int? most, Dictionary<long, Verdict> verdicts)
    {
        worker.IsMember = worker.IsMember || await JoinAsync(worker);
        if (!worker.IsMember)
        {
            return new([], ["no assignment"]);
        }

        List<Acquired> records = [];
        List<string> errors = [];
        int emptyResponses = 0;
        while (errors.Count < MostErrors && records.Count < (most ?? SequenceWorker.MostRecords) && NextWaitMs(worker, records.Count, emptyResponses) is { } waitMs)
        {
            var response = await worker.FetchAsync(verdicts, waitMs, most - records.Count);
            verdicts = [];
            List<Acquired> acquired = [.. AcquiredIn(response)];
            records.AddRange(acquired.Where(each => each.Value is not null));
            errors.AddRange(response.Errors());
            var gaps = acquired.Where(each => each.Value is null).ToDictionary(each => each.Offset, _ => Verdict.Gap);
            if (gaps.Count > 0)
            {
                errors.AddRange(await worker.AcknowledgeAsync(gaps));
            }

            emptyResponses = acquired.Count > 0 || response.Errors().Length > 0 ? 0 : emptyResponses + 1;
        }

        worker.Held.UnionWith(records.Select(each => each.Offset));
        return new([.. records.OrderBy(each => each.Offset).Select(each => new object?[] { each.Offset, each.Value, each.DeliveryCount })], errors.Distinct().Sorted());
    }

    /// <summary>Null if the worker gives up. A response can be empty while the partition loads, and for each run of aborted records.</summary>
    private int? NextWaitMs(SequenceWorker worker, int received, int emptyResponses)
    {
        bool isRecordDue = received < Expected.Answer["records"].Items.Length;
        (int attempts, int waitMs) = (isRecordDue, IsPatient) switch
        {
            (true, true) => (30, 500),
            (true, false) => (10, 500),
            (false, true) => (6, worker.HasSession ? 100 : 3000),
            (false, false) => (2, worker.HasSession ? 10 : 300),
        };
        return emptyResponses < attempts ? waitMs : null;
    }

    private sealed record Acquired(long Offset, string? Value, int DeliveryCount);

    private sealed record Delivery(object?[][] Records, string[] Errors);
}
