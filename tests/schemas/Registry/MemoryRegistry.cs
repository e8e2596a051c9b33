using System.Text;
using System.Text.Json;
using Compat.Schemas.Registry;
using Compat.Schemas.Registry.Decisions;

namespace Compat.Schemas.Tests.Registry;

/// <summary>A registry on a log in memory. Everything completes at once.</summary>
internal sealed class MemoryRegistry : IRegistryStore
{
    private readonly SchemaRegistry _registry;

    public MemoryRegistry(IEnumerable<RegistryRecord>? records = null, RegistryOptions? options = null)
    {
        _registry = new(this, options ?? new());
        Append(records ?? []);
    }

    public static Page All { get; } = new(0, 0);

    public RegistryState State { get; } = new();

    public List<RegistryRecord> Log { get; } = [];

    public IRegistryAccess? Access { get; set; }

    /// <summary>Runs before each use of the state, where another request could come in between.</summary>
    public Action? BeforeTurn { get; set; }

    public static RegistryRecord Record(string key, string? value) => new(Encoding.UTF8.GetBytes(key), value is null ? null : Encoding.UTF8.GetBytes(value));

    public static JsonElement Json(object body) => JsonSerializer.SerializeToElement(body);

    /// <summary>An Avro record with int fields that have no default.</summary>
    public static string AvroRecord(string name, params string[] fields) =>
        JsonSerializer.Serialize(new { type = "record", name, fields = fields.Select(field => new { name = field, type = "int" }) });

    public static object[] Reference(string subject, int version = 1) => [new { name = subject, subject, version }];

    public T Run<T>(Func<RegistryCall, T> request)
    {
        T result = default!;
        return _registry.RunAsync(call => result = request(call), mayWrite: true, Access, default).GetAwaiter().GetResult() is { } refusal ? throw refusal : result;
    }

    public void Do(Action<RegistryCall> request) => Run(call =>
    {
        request(call);
        return 0;
    });

    /// <summary>Checks that a request is refused with a code and writes nothing. Returns the message.</summary>
    public string Refuses(int code, Action request)
    {
        int records = Log.Count;
        RegistryException refusal = Assert.Throws<RegistryException>(request);
        Assert.True(code == refusal.ErrorCode, $"{refusal.ErrorCode}: {refusal.Message}");
        Assert.Equal(records, Log.Count);
        return refusal.Message;
    }

    /// <summary>Takes a schema's text or a request's body.</summary>
    public static SchemaRequest Request(object body, bool normalize = false) => new(Json(body is string schema ? new { schema } : body)) { Normalize = normalize };

    public FoundSchema Register(string subject, object body, bool normalize = false) => Run(call => call.Register(subject, Request(body, normalize)));

    public FoundSchema LookUp(string subject, object body, bool deleted = false) => Run(call => call.LookUp(subject, Request(body), deleted));

    public FoundSchema ById(int id, string hint = "") => Run(call => call.GetById(id, hint));

    public List<int> Versions(string subject, Deleted deleted = Deleted.Excluded) => Run(call => call.ListVersions(subject, deleted, deletedAsNegative: false, All));

    public List<string> Subjects(string prefix = ":*:") => Run(call => call.ListSubjects(prefix, Deleted.Excluded, All));

    public void Configure(string subject, object body) => Run(call => call.UpdateConfig(subject, Json(body)));

    public void SetMode(string subject, string mode, bool force = false) => Do(call => call.SetMode(subject, mode, force));

    public void Delete(string subject, bool permanent = false) => Run(call => call.DeleteSubject(subject, permanent));

    public void Delete(string subject, int version, bool permanent = false) => Run(call => call.DeleteVersion(subject, version, permanent));

    /// <summary>The last record of each key, without tombstones.</summary>
    public List<RegistryRecord> Compacted() => [.. Enumerable.Reverse(Log).DistinctBy(record => Encoding.UTF8.GetString(record.Key)).Where(record => record.Value is not null).Reverse()];

    public List<string> Lines() => Log.ConvertAll(record => $"{Encoding.UTF8.GetString(record.Key)} {(record.Value is null ? "null" : Encoding.UTF8.GetString(record.Value))}");

    ValueTask IRegistryStore.QueryAsync(Action<RegistryState> query, CancellationToken cancellation)
    {
        query(State);
        return default;
    }

    ValueTask IRegistryStore.DecideAsync(Func<RegistryState, IReadOnlyList<RegistryRecord>> decide, CancellationToken cancellation)
    {
        Action? between = BeforeTurn;
        BeforeTurn = null;
        between?.Invoke();
        BeforeTurn = between;
        Append(decide(State));
        return default;
    }

    private void Append(IEnumerable<RegistryRecord> records)
    {
        foreach (RegistryRecord record in records)
        {
            Log.Add(record);
            Assert.True(State.Apply(record.Key, record.Value, record.Value is null, timestamp: 1000), Encoding.UTF8.GetString(record.Key));
        }
    }
}
