using Compat.Client.Cluster;
using Compat.Client.Reading;
using Compat.Operations.Findings;
using Compat.Operations.States;

namespace Compat.Operations.Pulling;

/// <summary>Copies a part of some topics from any Kafka into a state file. It never changes the source. An instance copies once.</summary>
public sealed class Pull
{
    private readonly PullOptions _options;
    private readonly PullContext _context;
    private readonly PullLimits _limits;
    private readonly PulledSchemas _schemas;
    private readonly MaskFile _masks;
    private string _stage = "starting";

    /// <summary>Checks the options and the mask rules. It sends nothing.</summary>
    public Pull(PullOptions options, PullContext context)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(options.MaxBytes);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(options.Rate);
        _options = options;
        _context = context;
        _limits = new PullLimits(options, context.Time);
        _schemas = new PulledSchemas(context, options);
        _masks = new MaskFile(context, options, _schemas);
    }

    /// <summary>The progress of <see cref="CopyAsync"/>. Any thread may read it.</summary>
    public PullProgress Progress => new(_limits.Seconds, _limits.Read, _limits.Records, _stage);

    /// <summary>Finds the offsets to copy, and reads no record.</summary>
    public async Task<List<PlannedPartition>> PlanAsync(KafkaClient client)
    {
        Source source = await DescribeAsync(client);
        return source.Slices.ConvertAll(slice =>
        {
            long first = slice.Last is { } last ? Math.Max(slice.Start, slice.End - last) : slice.Start;
            return new PlannedPartition(slice.Partition, first, slice.End - 1, slice.Saved.End);
        });
    }

    /// <summary>Writes the file. A failure leaves none.</summary>
    /// <exception cref="PullException">A topic is missing, or the copy would be wrong.</exception>
    public async Task<PullResult> CopyAsync(KafkaClient client, string path)
    {
        using var spool = new SegmentSpool(path);
        Source source = await DescribeAsync(client);
        List<PartitionCopy> copies = [];
        foreach (IGrouping<string, Slice> topic in source.Slices.GroupBy(slice => slice.Partition.Topic))
        {
            bool isWhole = source.Cluster.IsCopiedWhole(topic.Key);
            RecordRules? rules = isWhole
                ? null
                : new RecordRules(topic.Key, _options.Selection, _masks.For(topic.Key), _schemas, _context);
            copies.AddRange(topic.Select(slice => new PartitionCopy(slice, rules, _limits, spool)));
        }

        var reader = new SliceReader(_context, client, _limits, source.Watch, _options.Rack);
        await reader.ReadAsync(copies, stage => _stage = stage);
        await source.Cluster.WarnOfOtherProgressAsync();
        if (_options.Selection.FindUnknownName() is { } unknown)
        {
            _context.Found(FindingKind.UnknownName, unknown);
        }

        if (copies.Exists(copy => copy.IsCutShort && (copy.Slice.IsNamed || !_options.IsLimitChosen)))
        {
            _context.ReportOmission("the pull has reached its size limit before the end of its range; raise --max-bytes", wereAskedFor: true);
        }

        SavedState state = source.Cluster.State;
        _schemas.Export(state, spool);
        source.Notes.AddRange(source.Groups.MovePositions());
        _schemas.Report();
        _masks.Report(state, hasRecords: copies.Exists(copy => copy is { Records: > 0, MustBeWhole: false }));
        _stage = $"writing {path}";
        long bytes = StateWriter.WriteFile(state, path, _context.Time.GetUtcNow().ToUnixTimeMilliseconds(), _context.Cancellation);
        return new PullResult(state, copies.ConvertAll(ResultOf), [.. source.Notes, .. _masks.Summarize(state)], bytes);
    }

    private static PulledPartition ResultOf(PartitionCopy copy) =>
        new(copy.Slice.Partition, copy.Slice.Saved.Start, copy.LastOffset, copy.Records, copy.IsCutShort);

    private async Task<Source> DescribeAsync(KafkaClient client)
    {
        if (_options.Selection.FindEmptyFilter() is { } empty)
        {
            _context.Found(FindingKind.UnknownName, empty);
        }

        await client.ConnectAsync(_context.Cancellation);
        var watch = new LogWatch(client, _context.Cancellation);
        var cluster = new SourceCluster(_context, client, watch);
        await cluster.DescribeAsync([.. _options.Topics.Distinct()], withSchemas: _options.WithSchemas && !_schemas.IsExported);
        List<string> notes = _options.WithoutSettings ? [] : await SourceSettings.ReadAsync(_context, client, cluster.State.Topics);
        await cluster.ReportMissingProgressAsync();

        // Positions come first, so that none lies behind its partition's end.
        var groups = new SourceGroups(_context, client, cluster.State);
        await groups.ReadAsync(_options.Groups);
        List<Slice> slices = await cluster.SelectAsync(_options.Selection);
        return new Source(cluster, watch, groups, slices, notes);
    }

    private sealed record Source(SourceCluster Cluster, LogWatch Watch, SourceGroups Groups, List<Slice> Slices, List<string> Notes);
}
