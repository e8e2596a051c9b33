using Compat.Log.States;
using Compat.Seeding.Declarations;
using Compat.Seeding.Sources;

namespace Compat.Seeding.States;

/// <summary>A state file. Its topics, users and settings become declarations. Its records and group positions go only into topics that this start creates.</summary>
internal sealed class StateSource : ISeedSource
{
    private readonly SeedFile _file;
    private readonly StateReader _reader;

    private StateSource(SeedFile file, StateReader reader) => (_file, _reader) = (file, reader);

    /// <inheritdoc/>
    public IEnumerable<string> Topics => _reader.State.Topics.Select(topic => topic.Name);

    /// <summary>Checks the files, and adds what they declare. A topic that the set has already keeps that declaration.</summary>
    /// <exception cref="SeedException">A file is invalid, or does not fit the others.</exception>
    public static List<ISeedSource> Check(IEnumerable<SeedFile> files, DeclarationSet declarations, SeedContext context, CancellationToken cancellation)
    {
        List<ISeedSource> sources = [];
        Dictionary<string, string> owners = [];
        var declared = new StateDeclarations(declarations, context);
        foreach (SeedFile file in files)
        {
            StateReader reader;
            try
            {
                reader = StateReader.Check(file.Open, cancellation);
            }
            catch (IOException e)
            {
                throw SeedException.At(file.Path, 0, e.Message, e);
            }

            if (reader.State.Topics.Find(topic => !owners.TryAdd(topic.Name, file.Path)) is { } shared)
            {
                throw SeedException.At(file.Path, 0, $"The topic {shared.Name} is also in {owners[shared.Name]}. Load only one of the two states.");
            }

            declared.Add(reader.State, file.Path);
            sources.Add(new StateSource(file, reader));
        }

        return sources;
    }

    /// <inheritdoc/>
    public Task FillAsync(SeedTarget target, CancellationToken cancellation)
    {
        target.ReportExisting(_file, [.. Topics.Where(topic => !target.IsNew(topic))]);
        List<SavedTopic> topics = _reader.State.Topics.FindAll(topic => target.IsNew(topic.Name));
        if (topics.Count == 0)
        {
            return Task.CompletedTask;
        }

        try
        {
            _reader.Load(Append, target.Context.Time.GetUtcNow().ToUnixTimeMilliseconds(), cancellation);
        }
        catch (IOException e)
        {
            throw SeedException.At(_file.Path, 0, e.Message, e);
        }

        foreach (SavedTopic topic in topics)
        {
            for (int index = 0; index < topic.Partitions.Count; index++)
            {
                if (topic.Partitions[index].Start > 0)
                {
                    target.Fill(topic.Name, index).StartAt(topic.Partitions[index].Start);
                }
            }
        }

        target.Context.Inform($"{_file.Path}: loaded {topics.Count} {(topics.Count == 1 ? "topic" : "topics")}");
        return Task.CompletedTask;

        void Append(SavedTopic topic, int partition, Memory<byte> batches)
        {
            if (target.IsNew(topic.Name))
            {
                target.Fill(topic.Name, partition).Append(batches);
            }
        }
    }

    /// <inheritdoc/>
    public Task FinishAsync(SeedTarget target, CancellationToken cancellation) => GroupPositions.ApplyAsync(_reader.State.Groups, _file.Path, target, cancellation);
}
