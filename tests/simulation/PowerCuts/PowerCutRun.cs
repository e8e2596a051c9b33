using Compat.Simulation.Choosing;
using Compat.Simulation.Clients;
using Compat.Simulation.Clients.Transactions;
using Compat.Simulation.Nodes;
using Compat.Wire;

namespace Compat.Simulation.PowerCuts;

/// <summary>Cuts the power of all brokers and most clients under load, and then compares the cluster with the model.</summary>
internal sealed class PowerCutRun : ScriptedRun
{
    private const int Cuts = 3;
    private const int BackgroundRepairMs = 15_000;
    private const string AheadGroup = "ahead";
    private const long BeyondTheEnd = 1_000_000;

    // More than a cut can take, so that a log's end no longer shows the loss.
    private const int ManyRecords = 200;

    private static readonly TopicPartition Copied = new(Application.Replicated, 0);

    private readonly Workload _workload;

    public PowerCutRun(Plan plan)
        : base(plan)
    {
        _workload = new Workload(Context);
    }

    private bool IsAllDurable => Context.Plan.IsFlushed || Context.Plan.AreAllTopicsFlushed;

    protected override async Task RunScriptAsync()
    {
        await StartAsync();
        await RunClientAsync(PrepareAsync, "the topics were created");
        WriteBack(share: 1);
        while (_workload.Round < Cuts)
        {
            Task survivors = Task.WhenAll(SurviveAsync(isNewProtocol: false), SurviveAsync(isNewProtocol: true));
            await CutUnderLoadAsync();
            await StartAsync();
            if (Random.Next(3) == 0)
            {
                await RestartAsync(Random.Next(2) == 0 ? broker => broker.LosePower() : broker => broker.Stop());
            }

            _workload.Round++;
            await RunClientAsync(WriteNewRecordsAsync, "new records were acknowledged");
            await CompleteAsync(survivors, "the surviving producers had finished");
            if (Random.Next(3) == 0)
            {
                await RestartAsync(broker => broker.Kill());
            }

            bool areConsumersLate = _workload.Round == Cuts;
            await PassAsync(areConsumersLate ? BackgroundRepairMs : 0);
            int repairs = Story.Repairs;
            await RunClientAsync(CheckAsync, "read_committed consumers had reached the end");
            Require(!areConsumersLate || Story.Repairs == repairs, "a repair waited for a consumer");
        }

        await CheckDeletedIndexesAsync();
        if (IsDurable(Copied))
        {
            await CutBeforeOutputAsync();
        }

        Require(!IsAllDurable || Story.Repairs == 0, "a durable cluster needed a repair");
        Require(!IsAllDurable || _workload.SurvivorError == ErrorCode.None, $"a surviving producer failed with {_workload.SurvivorError}");
    }

    private bool IsDurable(TopicPartition partition) => IsAllDurable || (Context.Plan.IsTopicFlushed && partition.Topic != Application.Unreplicated);

    private async Task RunClientAsync(Func<Application, Task> work, string what)
    {
        var application = new Application(Context);
        await CompleteAsync(work(application), what);
        application.Client.Kill();
    }

    private async Task PrepareAsync(Application application)
    {
        bool isReplicatedFlushed = Context.Plan.IsTopicFlushed || Context.Plan.AreAllTopicsFlushed;
        await application.CreateTopicsAsync(isReplicatedFlushed, Context.Plan.AreAllTopicsFlushed);
        await application.CreateAsync(Workload.Trimmed.Topic, Context.Brokers.Count, isReplicatedFlushed);
        await WriteNewRecordsAsync(application);
        foreach (TopicPartition partition in Application.Partitions)
        {
            await application.CommitAsync(AheadGroup, partition, BeyondTheEnd);
            await new ShareSessionClient(application).InitializeAsync(partition);
        }
    }

    private async Task CutUnderLoadAsync()
    {
        Func<Application, Task>[] steps =
        [
            application => _workload.ProduceAsync(application, AnyPartition(), 3),
            application => _workload.CommitAsync(application, AnyPartition()),
            application => new ShareSessionClient(application).ReadAsync(AnyPartition()),
            application => _workload.TransactAsync(application, "old", isNewProtocol: false, count: 2),
            application => _workload.TransactAsync(application, "new", isNewProtocol: true, count: 5),

            // This producer never returns, so nothing but a repair can end its transaction.
            application => _workload.TransactAsync(application, $"gone-{_workload.Round}", Random.Next(2) == 0, count: 5, commitsOffsets: true),
            _workload.RegisterAsync,
            _workload.DeleteRecordsAsync,

            // Deleting a topic rewrites the checkpoints, which would hide a missing flush of DeleteRecords.
            .. _workload.Round == 1 ? [DeleteTopicAsync] : Array.Empty<Func<Application, Task>>(),
        ];
        Application[] applications = [.. steps.Select(_ => new Application(Context))];
        Task<Task> failure = Task.WhenAny(applications.Zip(steps, RepeatAsync));
        for (int pass = 0; pass < 3; pass++)
        {
            await PassAsync(Random.Next(50, 400));
            WriteBack(share: 0.3);
        }

        if (failure.IsCompleted)
        {
            await failure.Unwrap();
        }

        Story.Tell("power", "is cut");
        Array.ForEach(applications, application => application.Client.Kill());
        foreach (SimulatedBroker broker in Context.Brokers)
        {
            broker.LosePower();
        }

        static async Task RepeatAsync(Application application, Func<Application, Task> step)
        {
            while (true)
            {
                await step(application);
                await application.PauseAsync();
            }
        }
    }

    // No other client runs, because its flushes would also store this transaction's records in the internal topics.
    private async Task CutBeforeOutputAsync()
    {
        const string Copier = "copier";
        const int TimeoutMs = 60_000;
        const long CommittedOffset = 1;
        await RunClientAsync(CopyAsync, "the second transaction had sent its offset");
        await RestartAsync(broker => broker.LosePower());
        await RunClientAsync(CheckOffsetAsync, "the copier had read its offset");

        async Task CopyAsync(Application application)
        {
            // In the old protocol, both transactions have one epoch, so a repeated marker of the first would commit the second.
            TransactionalProducer producer = await application.InitAsync(Copier, isNewProtocol: false, TimeoutMs);
            var group = new GroupClient(application.Client, Copier);
            Application.Check(await producer.CommitOffsetsAsync(group, Copied.Topic, Copied.Partition, CommittedOffset, "", -1));
            Application.Check(await producer.WriteAsync(Copied.Topic, Copied.Partition, [PartitionReader.Encode(0)], TimeSpan.FromMinutes(1)));
            Application.Check((await producer.EndAsync(isCommit: true)).Error);
            Application.Check(await producer.CommitOffsetsAsync(group, Copied.Topic, Copied.Partition, CommittedOffset + 1, "", -1));
        }

        async Task CheckOffsetAsync(Application application)
        {
            await application.InitAsync(Copier, isNewProtocol: false, TimeoutMs);
            long offset = await application.FetchOffsetAsync(Copier, Copied);
            Require(offset == CommittedOffset, $"only part of a transaction is visible: the copier is at {offset}, but its output ends at {CommittedOffset}");
        }
    }

    private Task DeleteTopicAsync(Application application) => _workload.DeleteTopicAsync(application, Context.Plan.AreAllTopicsFlushed);

    private async Task SurviveAsync(bool isNewProtocol)
    {
        var application = new Application(Context);
        await _workload.SurviveAsync(application, isNewProtocol);
        application.Client.Kill();
    }

    private async Task CheckDeletedIndexesAsync()
    {
        List<long> before = await ReadAllAsync();
        string[] extensions = Random.Next(3) == 0 ? [".txnindex"] : [".index", ".timeindex", ".txnindex", ".txncrc", ".snapshot"];
        await StopAsync(broker => broker.Stop());
        foreach (SimulatedBroker broker in Context.Brokers)
        {
            broker.DeleteFiles(path => extensions.Contains(Path.GetExtension(path)));
        }

        await StartAsync();
        List<long> after = await ReadAllAsync();
        int equal = before.Zip(after).TakeWhile(pair => pair.First == pair.Second).Count();
        string difference = $"{string.Join(' ', after.Skip(equal).Take(5))} instead of {string.Join(' ', before.Skip(equal).Take(5))}";
        Require(before.SequenceEqual(after), $"consumers read other records or offsets without the {string.Join(", ", extensions)} files: {difference}");
    }

    // The visible values and the transactional group's offset of each partition.
    private async Task<List<long>> ReadAllAsync()
    {
        List<long> read = [];
        await RunClientAsync(ReadAsync, "read_committed consumers had read everything");
        return read;

        async Task ReadAsync(Application application)
        {
            foreach (TopicPartition partition in Application.Partitions)
            {
                read.AddRange((await application.ReadAsync(partition)).Select(record => record.Value));
                read.Add(await application.FetchOffsetAsync(Workload.TransactionalGroup, partition));
            }
        }
    }

    private TopicPartition AnyPartition() => Application.Partitions[Random.Next(Application.Partitions.Length)];

    private void WriteBack(double share)
    {
        foreach (SimulatedBroker broker in Context.Brokers)
        {
            broker.WriteBack(_ => Random.NextDouble() < share);
        }
    }

    private async Task RestartAsync(Action<SimulatedBroker> end)
    {
        await StopAsync(end);
        await StartAsync();
    }

    private async Task StopAsync(Action<SimulatedBroker> end)
    {
        Story.Tell("cluster", "stops again");
        foreach (SimulatedBroker broker in Context.Brokers)
        {
            end(broker);
        }

        await UntilAsync(() => !Context.Brokers.Any(broker => broker.IsRunning), "all brokers had stopped");
    }

    private async Task WriteNewRecordsAsync(Application application)
    {
        await _workload.RegisterAsync(application);
        foreach (TopicPartition partition in Application.Partitions)
        {
            await _workload.ProduceAsync(application, partition, Random.Next(2) == 0 ? 1 : ManyRecords);
        }

        await _workload.TransactAsync(application, "old", isNewProtocol: false, count: 2);
        await _workload.TransactAsync(application, "new", isNewProtocol: true, count: 2);
    }

    private async Task CheckAsync(Application application)
    {
        Dictionary<long, ConsumedRecord> visible = [];
        foreach (TopicPartition partition in Application.Partitions)
        {
            // The plain group asks first, so that it sometimes comes before the background repair.
            await application.ListOffsetAsync(partition, Application.Latest);
            long plain = await application.FetchOffsetAsync(Workload.PlainGroup, partition);
            List<ConsumedRecord> records = await application.ReadAsync(partition);
            records.ForEach(record => visible.TryAdd(record.Value, record));
            CheckGroup(Workload.PlainGroup, partition, plain, records);
            long transactional = await application.FetchOffsetAsync(Workload.TransactionalGroup, partition);
            CheckGroup(Workload.TransactionalGroup, partition, transactional, records);
            CheckExactlyOnce(partition, transactional, visible);
            await CheckShareGroupAsync(application, partition, records);
            Require(await application.FetchOffsetAsync(AheadGroup, partition) == BeyondTheEnd, $"a deliberate commit beyond the end of {partition} was changed");
        }

        _workload.Writes.ForEach(write => CheckWrite(write, visible));
        foreach (long id in visible.Values.Select(record => record.Source!.Value).Union(_workload.Schemas.Keys))
        {
            Require(await application.FindSchemaAsync(id) == _workload.Schemas[id], $"schema id {id} no longer decodes its records");
        }

        long start = await application.ListOffsetAsync(Workload.Trimmed, Application.Earliest);
        Require(!IsDurable(Workload.Trimmed) || start >= _workload.DeletedBefore, $"deleted records are back from offset {start}");
        foreach (string topic in _workload.DeletedTopics)
        {
            Require(!Context.Brokers.Any(broker => broker.Ready!.Parts.Image.Topics.TryGet(topic, out _)), $"deleted topic {topic} is back");
        }
    }

    private List<long> NewOffsets(List<ConsumedRecord> records)
    {
        long firstNew = _workload.Writes.First(write => write.Round == _workload.Round).Records[0].Value;
        return [.. records.Where(record => record.Value >= firstNew).Select(record => record.Offset)];
    }

    private async Task CheckShareGroupAsync(Application application, TopicPartition partition, List<ConsumedRecord> records)
    {
        HashSet<long> missing = [.. NewOffsets(records)];
        TimeSpan end = Context.Timeline.Elapsed + TimeSpan.FromSeconds(10);
        while (missing.Count > 0)
        {
            Require(Context.Timeline.Elapsed < end, $"the share group skips {missing.Count} new records of {partition}");
            missing.ExceptWith(await new ShareSessionClient(application).ReadAsync(partition));
        }
    }

    private void CheckGroup(string group, TopicPartition partition, long offset, List<ConsumedRecord> records)
    {
        int skipped = NewOffsets(records).Count(each => each < offset);
        Require(skipped == 0, $"group {group} skips {skipped} new records of {partition}");

        long acknowledged = _workload.Commits.GetValueOrDefault((group, partition), -1);
        Require(!IsDurable(partition) || offset >= acknowledged, $"group {group} has lost its commit {acknowledged} of {partition} and is at {offset}");
    }

    // A transaction writes its first record to the partition whose offset it commits.
    private void CheckExactlyOnce(TopicPartition partition, long offset, Dictionary<long, ConsumedRecord> visible)
    {
        Write? last = _workload.Writes.FindLast(write => write.Input?.Partition == partition && visible.ContainsKey(write.Records[0].Value));
        long expected = last?.Input?.Offset ?? -1;
        Require(!IsDurable(partition) || offset == expected, $"only part of a transaction is visible: the offset of {partition} is {offset}, but its output ends at {expected}");
    }

    private void CheckWrite(Write write, Dictionary<long, ConsumedRecord> visible)
    {
        var promised = write.Records.FindAll(record => write.Round == _workload.Round || IsDurable(record.Partition));
        int found = promised.Count(record => visible.ContainsKey(record.Value));
        string where = $"{string.Join(", ", promised.Select(record => record.Partition).Distinct())} in round {write.Round}";
        Require(!write.IsAcknowledged || found == promised.Count, $"acknowledged records are missing: {where}");
        Require(!write.IsAborted || found == 0, $"aborted records are visible: {where}");
        Require(found == 0 || found == promised.Count, $"only part of a transaction is visible: {where}");
    }
}
