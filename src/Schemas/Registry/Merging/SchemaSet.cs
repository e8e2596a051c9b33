using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Schemas.Registry.Merging;

/// <summary>The content of a <c>_schemas</c> topic, as one side of a <see cref="SchemaMerge"/>.</summary>
public sealed class SchemaSet
{
    /// <summary>The limit of the current records. It is above the size of a full registry.</summary>
    public const long MaxBytes = 1100L << 20;

    private readonly SortedSet<string> _prefixes = new(StringComparer.Ordinal);
    private readonly Dictionary<RecordKey, byte[]> _settings = [];
    private readonly HashSet<RecordKey> _dropped = [];

    /// <summary>Whether the registry has ever given out an id.</summary>
    public bool HasIds => Contexts.Any(context => context.MaxId > 0 || !context.IsEmpty);

    /// <summary>Ends the value of a version that a restore has soft-deleted, and not a user. The registry ignores the member.</summary>
    internal static ReadOnlySpan<byte> DroppedEnding => ",\"dropped\":true}"u8;

    internal RegistryState State { get; } = new();

    internal IEnumerable<SchemaContext> Contexts => _prefixes.Select(State.FindContext).OfType<SchemaContext>();

    internal IEnumerable<SchemaVersion> Versions => State.SubjectsFrom("").SelectMany(subject => subject.Versions);

    /// <summary>The values of the current CONFIG and MODE records.</summary>
    internal IReadOnlyDictionary<RecordKey, byte[]> Settings => _settings;

    /// <summary>Replays a log.</summary>
    /// <inheritdoc cref="Apply(RegistryRecord)" path="/exception"/>
    public static SchemaSet Read(IEnumerable<RecordBatch> batches)
    {
        var set = new SchemaSet();
        foreach (RecordBatch batch in batches)
        {
            set.Apply(batch);
        }

        return set;
    }

    /// <summary>Replays a log that may have lost records. The set then has the floor for ids that the registry would write.</summary>
    /// <param name="read">Reads the batches, and reports each loss at its place among them.</param>
    /// <inheritdoc cref="Apply(RegistryRecord)" path="/exception"/>
    public static SchemaSet Read(Func<Action<LostRecords>, IEnumerable<RecordBatch>> read)
    {
        var set = new SchemaSet();
        foreach (RecordBatch batch in read(set.State.ApplyLoss))
        {
            set.Apply(batch);
        }

        if (set.State.FindDueFloor() is { } floor)
        {
            set.Apply(floor);
        }

        return set;
    }

    /// <summary>Replays a batch. It skips what the registry skips.</summary>
    /// <inheritdoc cref="Apply(RegistryRecord)" path="/exception"/>
    public void Apply(RecordBatch batch)
    {
        if (batch.IsControl || !batch.IsCrcValid())
        {
            return;
        }

        try
        {
            foreach (Record record in batch.Records())
            {
                Apply(new RegistryRecord(record.Key.ToArray(), record.IsValueNull ? null : record.Value.ToArray()));
            }
        }
        catch (WireFormatException)
        {
            // The registry reports the batch when it replays the topic.
        }
    }

    /// <summary>Replays a record.</summary>
    /// <exception cref="IOException">The set exceeds <see cref="MaxBytes"/>.</exception>
    public void Apply(RegistryRecord record)
    {
        if (!State.Apply(record.Key, record.Value, record.Value is null, timestamp: 0))
        {
            return;
        }

        if (State.StoredBytes > MaxBytes)
        {
            throw new IOException($"The topic _schemas has more than {MaxBytes} bytes of schemas. Delete unused subjects permanently.");
        }

        RecordKey key = RecordKey.Read(record.Key)!;
        _dropped.Remove(key);
        if (record.Value.AsSpan().EndsWith(DroppedEnding))
        {
            _dropped.Add(key);
        }

        if (key.Type is RecordKey.Schema or RecordKey.Noop)
        {
            _prefixes.Add(SubjectNames.ContextOf(key.Subject));
        }
        else if (record.Value is null)
        {
            _settings.Remove(key);
        }
        else if (key.Type is RecordKey.Config or RecordKey.Mode)
        {
            _settings[key] = record.Value;
        }
    }

    internal bool IsDeletedByUser(SchemaVersion version) =>
        version.IsDeleted && !_dropped.Contains(new RecordKey(RecordKey.Schema, version.Subject, version.Number));
}
