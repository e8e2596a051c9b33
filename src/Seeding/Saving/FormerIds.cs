using System.Text;
using Compat.Brokers.Configuration;
using Compat.Brokers.Hosting;
using Compat.Log;
using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Schemas.Registry.Merging;
using Compat.Seeding.Sources;
using Compat.Seeding.Start;
using Compat.Seeding.States;
using Compat.Wire;

namespace Compat.Seeding.Saving;

/// <summary>
/// Carries the topic ids and schema ids that running clients have cached through a restore. They are written to two files before
/// the former state is removed, because a start after a kill or an error finds that state gone.
/// </summary>
internal sealed class FormerIds
{
    /// <summary>A name and an id on each line. After a restore it keeps the dropped topics, which an undo may bring back.</summary>
    internal const string TopicsFile = "former-topic-ids";

    /// <summary>Batches of <c>_schemas</c>. It exists only during a restore.</summary>
    internal const string SchemasFile = "former-schemas";

    private const int MaxDroppedTopics = 100_000;

    private readonly SeedTarget _target;
    private readonly BrokerOptions _options;
    private readonly Dictionary<string, Uuid> _topics = [];
    private readonly SchemaSet _schemas = new();

    private FormerIds(SeedTarget target)
    {
        _target = target;
        _options = target.Brokers[0].Options;
    }

    /// <summary>Notes the ids of the present state, and those that an earlier attempt has noted.</summary>
    public static FormerIds Note(SeedTarget target)
    {
        var ids = new FormerIds(target);
        ids.NoteTopics();
        ids.NoteSchemas();
        return ids;
    }

    /// <summary>The warning for ids that cannot keep their schemas; null if there are none.</summary>
    public static string? WarningOf(SchemaMerge merge) => merge.Conflicts.Count == 0
        ? null
        : $"These schema ids no longer name the same schemas: {SeedText.List(merge.Conflicts, max: 10)}. "
            + "Restart the producers and consumers that have used them, because they cache ids.";

    /// <summary>Runs the load that follows the removal. Its topics get their former ids, and dropped schemas stay readable.</summary>
    public async Task KeepThroughAsync(Func<Task> load, CancellationToken cancellation)
    {
        _options.Gate?.TopicIds = ReusableTopicIds();
        try
        {
            await load();
            await KeepSchemasAsync(cancellation);
        }
        finally
        {
            _options.Gate?.TopicIds = null;
        }

        Store(SchemasFile, []);
        StoreTopics(_topics.Keys.Where(name => !_target.Image.Topics.ByName.ContainsKey(name)).Take(MaxDroppedTopics));
    }

    private void NoteTopics()
    {
        foreach (TopicImage topic in _target.Image.Topics.ById.Values.Where(topic => !topic.IsInternal))
        {
            _topics[topic.Name] = topic.Id;
        }

        foreach (string line in _options.Storage.ReadAllText(PathOf(TopicsFile))?.Split('\n') ?? [])
        {
            if (line.Split(' ') is [var name, var text] && Uuid.TryParse(text, out Uuid id))
            {
                _topics.TryAdd(name, id);
            }
        }

        StoreTopics(_topics.Keys);
    }

    private void NoteSchemas()
    {
        // No client has seen the schemas of an unfinished load.
        bool isUnfinished = new TopicMarks(_options).Read().Contains(SchemasTopic.Name);
        SchemaSet present = isUnfinished ? new SchemaSet() : SchemasLog.Read(_target);
        var noted = new SchemaSet();
        try
        {
            SchemasLog.Replay(_options.Storage.ReadAllBytes(PathOf(SchemasFile)), noted);
        }
        catch (WireFormatException e)
        {
            _target.Context.Warn($"{PathOf(SchemasFile)} is damaged. Restart the clients of the schema registry. {e.Message}");
        }

        var earlier = SchemaMerge.KeepReadable(_schemas, noted);
        var current = SchemaMerge.KeepReadable(_schemas, present);
        Store(SchemasFile, SchemasLog.Encode([.. earlier.Records, .. current.Records], timestamp: 0));
    }

    /// <summary>Only the id tells a former log from a new one. So an id is reused only if its logs are durably gone.</summary>
    private Dictionary<string, Uuid> ReusableTopicIds()
    {
        if (_target.Hosts.SelectMany(host => host.Logs.Directories).Any(directory => !directory.IsOnline))
        {
            _target.Context.Warn("The topics get new ids, because a log directory is offline. Restart clients that use franz-go.");
            return [];
        }

        var reusable = new Dictionary<string, Uuid>(_topics);
        foreach (Broker broker in _target.Brokers)
        {
            IStorage storage = broker.Options.Storage;
            foreach (string directory in broker.Config.Storage.LogDirs)
            {
                storage.FlushDirectory(directory);
                foreach (StorageEntry entry in storage.List(directory).Where(entry => entry.IsDirectory))
                {
                    if (LogDirectoryName.TryParse(entry.Name, out TopicPartition partition, out LogDirectoryKind kind)
                        && kind is not (LogDirectoryKind.Deleted or LogDirectoryKind.Stray))
                    {
                        reusable.Remove(partition.Topic);
                    }
                }
            }
        }

        return reusable;
    }

    private async Task KeepSchemasAsync(CancellationToken cancellation)
    {
        if (!_schemas.HasIds)
        {
            return;
        }

        var merge = SchemaMerge.KeepReadable(SchemasLog.Read(_target), _schemas);
        await SchemasLog.AppendAsync(_target, merge.Records, cancellation);
        if (WarningOf(merge) is { } warning)
        {
            _target.Context.Warn(warning);
        }
    }

    private void StoreTopics(IEnumerable<string> names) =>
        Store(TopicsFile, Encoding.UTF8.GetBytes(string.Concat(names.Select(name => $"{name} {_topics[name]}\n"))));

    private void Store(string file, byte[] content)
    {
        if (content.Length == 0)
        {
            _options.Storage.DeleteFile(PathOf(file));
            return;
        }

        try
        {
            _options.Storage.ReplaceAllBytes(PathOf(file), content, flush: !_options.IsEphemeral);
        }
        catch (StorageFullException)
        {
            // A rollback must work on a full disk. This start still has the ids in memory.
            _options.Storage.DeleteFile(PathOf(file) + ".tmp");
            _target.Context.Warn($"The disk has no room for {PathOf(file)}. If this restore is interrupted, restart its clients.");
        }
    }

    private string PathOf(string file) => Path.Combine(_options.Config.Storage.LogDirs[0], file);
}
