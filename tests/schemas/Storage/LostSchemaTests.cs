using System.Text;
using Compat.Schemas.Registry;
using Compat.Schemas.Registry.Decisions;
using Compat.Schemas.Storage;
using Compat.Schemas.Tests.Registry;
using Compat.Wire.Records;

namespace Compat.Schemas.Tests.Storage;

/// <summary>The registry on a log that has lost records for good.</summary>
public sealed class LostSchemaTests : ISchemaTopic, ISchemaLog
{
    // Null where compaction has removed a record.
    private readonly List<RegistryRecord?> _records = [];
    private readonly HashSet<int> _lost = [];
    private SchemaRegistry _registry;
    private bool _isFull;
    private bool _isSizeKnown = true;

    public LostSchemaTests() => _registry = Open();

    long ISchemaLog.EndOffset => _records.Count;

    [Theory]
    [InlineData("b")]
    [InlineData(":.east:b")]
    public async Task No_context_gives_out_a_lost_id_even_after_the_damage_is_gone(string subject)
    {
        await RegisterAsync("a");
        int first = _records.Count;
        int lost = await RegisterAsync(subject);
        LoseFrom(first);

        await RunAsync(call => call.GetById(1, ""));
        Compact();

        Assert.True(await RegisterAsync(subject + "2") > lost);
    }

    [Fact]
    public async Task The_floor_covers_ids_whose_earlier_records_are_compacted()
    {
        for (int id = 1; id <= 5; id++)
        {
            await RegisterAsync($"s{id}");
            await RunAsync(call => call.DeleteSubject($"s{id}", false));
            await RunAsync(call => call.DeleteSubject($"s{id}", true));
        }

        Compact();
        _lost.Add(_records.FindLastIndex(record => KeyOf(record).Contains("NOOP", StringComparison.Ordinal)));
        _registry = Open();

        Assert.True(await RegisterAsync("next") > 5);
    }

    [Fact]
    public async Task A_loss_raises_the_floor_once()
    {
        await RegisterAsync("a");
        LoseFrom(0);
        int first = await RegisterAsync("b");
        _registry = Open();

        Assert.Equal(first + 1, await RegisterAsync("c"));
    }

    [Fact]
    public async Task A_log_that_takes_no_floor_is_read_and_gives_out_no_id()
    {
        await RegisterAsync("a");
        await RegisterAsync("b");
        LoseFrom(1);
        _isFull = true;

        Assert.Equal(1, await RegisterAsync("a"));
        Assert.Equal(50001, (await Assert.ThrowsAsync<RegistryException>(() => RegisterAsync("c"))).ErrorCode);
    }

    [Theory]
    [InlineData(1, 1, true)]
    [InlineData(0, 1, true)]
    [InlineData(0, 2, false)]
    public async Task A_loss_without_a_limit_needs_an_import(int firstLost, int lastLost, bool isSizeKnown)
    {
        await RunAsync(call => call.SetMode("", "IMPORT", force: false));
        int mode = _records.Count - 1;
        await RegisterAsync("a", id: 500);
        await RunAsync(call => call.SetMode("", "READWRITE", force: false));
        _lost.UnionWith(Enumerable.Range(mode + firstLost, lastLost - firstLost + 1));
        _isSizeKnown = isSizeKnown;
        _registry = Open();
        await RunAsync(call => call.GetMode("", inherit: true));
        Compact();

        Assert.Contains("mode IMPORT", (await Assert.ThrowsAsync<RegistryException>(() => RegisterAsync("b"))).Message, StringComparison.Ordinal);
        await RunAsync(call => call.SetMode("floor", "IMPORT", force: false));
        await RegisterAsync("floor", id: 1000);
        Compact();

        Assert.Equal(1001, await RegisterAsync(":.east:b"));
    }

    [Fact]
    public async Task A_lost_version_that_a_schema_refers_to_is_not_given_out_again()
    {
        await RegisterAsync("a");
        await RunAsync(call => call.Register("b", MemoryRegistry.Request(new { schema = "\"a\"", references = MemoryRegistry.Reference("a") })));
        _lost.Add(0);
        _registry = Open();

        int version = 0;
        await RunAsync(call => version = call.Register("a", MemoryRegistry.Request("\"int\"")).Version);

        Assert.Equal(2, version);
    }

    [Fact]
    public void A_fetched_corrupt_batch_is_passed_only_without_another_replica()
    {
        byte[] batch = Encode(0, new RegistryRecord([1], [2]));
        batch[^1] ^= 1;
        var replay = new Replay(this, log: null);

        Assert.Equal(50001, Assert.Throws<RegistryException>(() => replay.TryApply(batch, 1, isDamageFinal: false)).ErrorCode);
        Assert.Equal(0, replay.Offset);

        Assert.True(replay.TryApply(batch, 1, isDamageFinal: true));
        Assert.NotNull(replay.DueFloor);
    }

    ISchemaLog ISchemaTopic.FindLog() => this;

    Task ISchemaTopic.CreateAsync(CancellationToken cancellation) => throw new InvalidOperationException();

    void ISchemaTopic.ReportSkipped(int count, long firstOffset) => Assert.Fail($"The record at offset {firstOffset} is malformed.");

    void ISchemaTopic.ReportLost(LostRecords lost) => Assert.True(lost.IsCertain);

    IEnumerable<RecordBatch> ISchemaLog.Read(long offset, Action<LostRecords> onLost)
    {
        for (int next = (int)offset; next < _records.Count; next++)
        {
            if (_lost.Contains(next))
            {
                onLost(new LostRecords(next, _isSizeKnown ? next + 1 : null));
            }
            else if (_records[next] is { } record)
            {
                yield return new RecordBatch(Encode(next, record));
            }
        }
    }

    bool ISchemaLog.TryAppend(long offset, IReadOnlyList<RegistryRecord> records, long timestamp)
    {
        _records.AddRange(_isFull ? throw StoreErrors.Failed("The disk is full.") : records);
        return true;
    }

    ValueTask ISchemaLog.WaitUntilCommittedAsync(long offset, CancellationToken cancellation) => default;

    private static string KeyOf(RegistryRecord? record) => Encoding.UTF8.GetString(record?.Key ?? []);

    private static byte[] Encode(long offset, RegistryRecord record)
    {
        using var builder = new RecordBatchBuilder { BaseOffset = offset };
        builder.Append(0, record.Key, record.Value);
        return builder.Build();
    }

    private SchemaRegistry Open() => new(new LogStore(this, TimeProvider.System), new RegistryOptions());

    private void LoseFrom(int offset)
    {
        _lost.UnionWith(Enumerable.Range(offset, _records.Count - offset));
        _registry = Open();
    }

    /// <summary>Removes the damage and all replaced records, and restarts.</summary>
    private void Compact()
    {
        HashSet<string> keys = [];
        for (int offset = _records.Count - 1; offset >= 0; offset--)
        {
            bool isKept = !_lost.Remove(offset) && keys.Add(KeyOf(_records[offset])) && _records[offset]?.Value is not null;
            _records[offset] = isKept ? _records[offset] : null;
        }

        _registry = Open();
    }

    private async Task<int> RegisterAsync(string subject, int id = -1)
    {
        string schema = MemoryRegistry.AvroRecord(subject.Split(':')[^1]);
        int given = 0;
        await RunAsync(call => given = call.Register(subject, MemoryRegistry.Request(id < 0 ? schema : new { schema, id })).Id);
        return given;
    }

    private async Task RunAsync(Action<RegistryCall> request)
    {
        if (await _registry.RunAsync(request, mayWrite: true, access: null, default) is { } refusal)
        {
            throw refusal;
        }
    }
}
