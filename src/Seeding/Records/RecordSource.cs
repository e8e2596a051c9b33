using Compat.Operations.Records;
using Compat.Operations.States;
using Compat.Replication.Metadata;
using Compat.Seeding.Declarations;
using Compat.Seeding.Sources;
using Compat.Text.Times;

namespace Compat.Seeding.Records;

/// <summary>Files of JSON records. They are read twice, once to check them and once to write them, so memory does not depend on their size.</summary>
internal sealed class RecordSource : ISeedSource
{
    private readonly List<RecordFile> _files = [];
    private readonly Dictionary<string, RecordTopic> _topics = [];
    private readonly SeedContext _context;
    private readonly long _nowMs;

    /// <summary>Checks the files, and declares the topics that nothing else declares. The set must have all other declarations.</summary>
    /// <exception cref="SeedException">A record is invalid.</exception>
    public RecordSource(IEnumerable<SeedFile> files, DeclarationSet declarations, SeedContext context, CancellationToken cancellation)
    {
        (_context, _nowMs) = (context, context.Time.GetUtcNow().ToUnixTimeMilliseconds());
        foreach (SeedFile file in files)
        {
            var source = new RecordFile(file);
            _files.Add(source);
            Read(file, (name, record) =>
            {
                if (!_topics.TryGetValue(name, out RecordTopic? topic))
                {
                    _topics[name] = topic = Find(name, file, record, declarations);
                }

                source.Topics.Add(topic);
                return topic;
            }, (topic, record) => topic.Check(record), cancellation);
        }

        foreach (RecordTopic topic in _topics.Values)
        {
            topic.Declare(declarations);
        }
    }

    /// <inheritdoc/>
    public IEnumerable<string> Topics => _topics.Keys;

    /// <inheritdoc/>
    public Task FillAsync(SeedTarget target, CancellationToken cancellation)
    {
        using var batches = new OpenBatches(target, _nowMs);
        foreach (RecordFile source in _files)
        {
            List<string> existing = [.. source.Topics.Select(topic => topic.Name).Where(name => !target.IsNew(name))];
            if (existing.Count < source.Topics.Count)
            {
                long before = batches.Records;
                Read(source.File, (name, record) => _topics.GetValueOrDefault(name) ?? throw new LineException(record.Line, "The file changed while it was loaded."), batches.Add, cancellation);
                _context.Inform($"{source.File.Path}: loaded {batches.Records - before} {(batches.Records - before == 1 ? "record" : "records")}");
            }

            target.ReportExisting(source.File, existing);
        }

        batches.Flush();
        return Task.CompletedTask;
    }

    private RecordTopic Find(string name, SeedFile file, RecordLine record, DeclarationSet declarations)
    {
        string? problem = name.Length > TopicName.MaxLength ? $"A topic's name has at most {TopicName.MaxLength} characters"
            : TopicName.IsInternal(name) || name == TopicName.ClusterMetadata ? $"The topic {name} is internal"
            : _topics.Count == RecordTopic.MaxImplied ? $"The files name more than {RecordTopic.MaxImplied} topics"
            : TopicName.ReasonInvalid(name);
        return problem is null
            ? new RecordTopic(name, declarations.Find(name), $"{file.Path}:{record.Line}", _context.Config)
            : throw new LineException(record.Line, record.Topic is null ? $"{problem}. Rename the file, or give the record a topic." : $"{problem}.");
    }

    private void Read(SeedFile file, Func<string, RecordLine, RecordTopic> find, Action<RecordTopic, RecordLine> take, CancellationToken cancellation)
    {
        try
        {
            using Stream text = Unpacked.Open(file.Open());
            RecordTopic? topic = null;
            foreach (RecordLine record in RecordFiles.Read(text, RecordFormat.Json, new TimeText(_nowMs)))
            {
                cancellation.ThrowIfCancellationRequested();
                if (!record.IsVoid)
                {
                    string name = record.Topic ?? file.Stem;
                    take(topic = name == topic?.Name ? topic : find(name, record), record);
                }
            }
        }
        catch (LineException e)
        {
            throw SeedException.At(file.Path, e.Line, e.Reason, e);
        }
        catch (IOException e)
        {
            throw SeedException.At(file.Path, 0, e.Message, e);
        }
    }

    private sealed class RecordFile(SeedFile file)
    {
        public SeedFile File => file;

        public HashSet<RecordTopic> Topics { get; } = [];
    }
}
