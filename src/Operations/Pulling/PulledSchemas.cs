using Compat.Operations.States;
using Compat.Schemas.Formats;
using Compat.Schemas.Registry;
using Compat.Schemas.Remote;
using Compat.Schemas.Serdes;
using Compat.Wire.Records;

namespace Compat.Operations.Pulling;

/// <summary>
/// The source's registry, if the command names one: it decodes records for filters and masks, and supplies the schemas for <c>--schemas
/// URL</c>.
/// </summary>
internal sealed class PulledSchemas : ISchemaLookup
{
    public const string Topic = "_schemas";

    /// <summary>Binary data often looks like a schema id. After so many unknown ids under one subject, no new one is looked up.</summary>
    private const int MaxUnknownIds = 100;

    private readonly PullContext _context;
    private readonly RemoteSchemas? _registry;
    private readonly SchemaExport? _export;
    private readonly Dictionary<string, Ids> _noted = [], _decoded = [];
    private bool _lacksRegistry;

    public PulledSchemas(PullContext context, PullOptions options)
    {
        _context = context;
        RemoteSchemas? exported = options.ExportedRegistry;
        _export = exported is null ? null : new SchemaExport(exported.Client);
        _registry = options.Registry ?? exported;
        if (IsExported && options.Topics.Contains(Topic))
        {
            throw new PullException($"--schemas URL writes the topic {Topic}, so that cannot be pulled too");
        }
    }

    public bool IsExported => _export is not null;

    public ParsedSchema Find(SchemaId id, string subject)
    {
        _lacksRegistry |= _registry is null;
        Ids ids = IdsOf(_decoded, subject);
        if (_registry is null || !ids.MayAsk(id))
        {
            throw new SchemaException($"Schema {id} is not known.");
        }

        try
        {
            ParsedSchema schema = _registry.Find(id, subject);
            ids.Known.Add(id);
            return schema;
        }
        catch (SchemaException)
        {
            ids.Unknown.Add(id);
            throw;
        }
    }

    public IReadOnlyList<string> SubjectsOf(SchemaId id, string subject) => _registry?.SubjectsOf(id, subject) ?? [];

    /// <summary>Fetches the schemas that a record names.</summary>
    public void Note(string topic, in Record record)
    {
        if (IsExported)
        {
            Note(topic, record.Key, record.Headers, isKey: true);
            Note(topic, record.Value, record.Headers, isKey: false);
        }
    }

    /// <summary>Adds the noted schemas as the registry's topic.</summary>
    public void Export(SavedState state, SegmentSpool spool)
    {
        if (_export?.Records() is not [_, ..] records)
        {
            return;
        }

        var partition = new SavedPartition();
        foreach (RegistryRecord record in records)
        {
            using var batch = new RecordBatchBuilder { BaseOffset = partition.End++, PartitionLeaderEpoch = 0 };
            batch.Append(_context.Time.GetUtcNow().ToUnixTimeMilliseconds(), record.Key, record.Value);
            spool.Append(partition, batch.Build());
        }

        state.Topics.Add(new SavedTopic(Topic, 3) { Partitions = { partition }, Settings = { ["cleanup.policy"] = "compact" } });
    }

    public void Report()
    {
        if (_lacksRegistry)
        {
            _context.Warn("some records seem to name a schema; with --registry URL, masks and filters read their fields");
        }

        foreach ((string subject, Ids ids) in _noted)
        {
            if (ids.Unknown.Count > 0)
            {
                string more = ids.Unknown.Count == MaxUnknownIds ? "; further ids were not looked up" : "";
                _context.Warn($"{subject} seems to name {ids.Unknown.Count} schema(s) that the registry lacks, "
                    + $"such as {ids.Unknown.First()}{more}");
            }
        }
    }

    private static Ids IdsOf(Dictionary<string, Ids> bySubject, string subject)
    {
        if (!bySubject.TryGetValue(subject, out Ids? ids))
        {
            ids = new Ids();
            bySubject.Add(subject, ids);
        }

        return ids;
    }

    private void Note(string topic, ReadOnlySpan<byte> data, RecordHeaders headers, bool isKey)
    {
        // Registries count from 1, while small binary numbers begin with zeros.
        if (WireFormat.Read(data[..Math.Min(data.Length, 32)], headers, isKey, out _)
            is { } id and not { Guid: null, Number: <= 0 })
        {
            string subject = WireFormat.SubjectOf(topic, isKey);
            Ids ids = IdsOf(_noted, subject);
            if (!ids.Known.Contains(id) && ids.MayAsk(id))
            {
                bool isKnown = _export!.Add(id, subject);
                HashSet<SchemaId> set = isKnown ? ids.Known : ids.Unknown;
                set.Add(id);
            }
        }
    }

    private sealed class Ids
    {
        public HashSet<SchemaId> Known { get; } = [];

        public HashSet<SchemaId> Unknown { get; } = [];

        public bool MayAsk(SchemaId id) => Known.Contains(id) || (Unknown.Count < MaxUnknownIds && !Unknown.Contains(id));
    }
}
