using Compat.Brokers.Configuration;
using Compat.Schemas.Registry;
using Compat.Schemas.Registry.Merging;
using Compat.Seeding.Sources;

namespace Compat.Seeding.States;

/// <summary>
/// Merges the schemas of states into a <c>_schemas</c> that has other content: the broker's, or that of the first state.
/// It follows the sources of topics, because records in an existing topic cannot be taken back.
/// </summary>
internal sealed class SchemaSource : ISeedSource
{
    private const int MaxNamed = 10;

    private readonly List<StateSource> _states;

    /// <summary>Compares the states' schemas with each other.</summary>
    /// <exception cref="SeedException">Two states use one id for different schemas.</exception>
    public SchemaSource(List<StateSource> states, CancellationToken cancellation)
    {
        _states = states.FindAll(state => state.HasSchemas);
        if (_states.Count < 2)
        {
            return;
        }

        var all = new SchemaSet();
        List<string> earlier = [];
        foreach (StateSource state in _states)
        {
            if (SchemaMerge.Add(all, state.ReadSchemas(cancellation)).Conflicts is [_, ..] conflicts)
            {
                throw Refusal(state, conflicts, SeedText.List(earlier, MaxNamed), "Load only states from one registry together");
            }

            earlier.Add(state.Path);
        }
    }

    /// <inheritdoc/>
    public IEnumerable<string> Topics => [];

    /// <summary>Adds a state's schemas to a copy of the broker's, and returns the records for the topic.</summary>
    /// <exception cref="SeedException">The broker uses one of the ids for another schema.</exception>
    public static List<RegistryRecord> Add(SchemaSet present, StateSource state, Action<string> warn, CancellationToken cancellation)
    {
        var merge = SchemaMerge.Add(present, state.ReadSchemas(cancellation));
        if (merge.Conflicts.Count > 0)
        {
            const string Advice = "Load the file into an empty broker (compat --ephemeral --from FILE), "
                + "or replace the broker's state (compat restore FILE)";
            throw Refusal(state, merge.Conflicts, "the broker's registry", Advice);
        }

        if (merge.TakenVersions.Count > 0)
        {
            warn($"The registry keeps its own {SeedText.List(merge.TakenVersions, MaxNamed)}. The file's schemas are readable by id.");
        }

        if (merge.DeletedVersions.Count > 0)
        {
            warn($"The registry keeps {SeedText.List(merge.DeletedVersions, MaxNamed)} deleted. The file's schemas are readable by id.");
        }

        if (merge.SkippedSettings.Count > 0)
        {
            warn($"The registry keeps its own settings. Left out: {SeedText.List(merge.SkippedSettings, MaxNamed)}.");
        }

        return merge.Records;
    }

    /// <inheritdoc/>
    public void Compare(SeedTarget? target, CancellationToken cancellation)
    {
        // The constructor has compared the states with each other.
        if (target is not null)
        {
            Merge(target, _ => { }, cancellation);
        }
    }

    /// <inheritdoc/>
    public Task FinishAsync(SeedTarget target, CancellationToken cancellation) =>
        SchemasLog.AppendAsync(target, Merge(target, target.Context.LeaveOut, cancellation), cancellation);

    /// <summary>A copy of the schemas that the broker will have after <see cref="FinishAsync"/>.</summary>
    public SchemaSet Predict(SeedTarget? target, CancellationToken cancellation)
    {
        bool isFilledByState = _states.Count > 0 && target?.IsNew(SchemasTopic.Name) != false;
        SchemaSet schemas = isFilledByState ? _states[0].CopySchemas(cancellation) : target is null ? new SchemaSet() : SchemasLog.Read(target);
        foreach (StateSource state in target is null ? _states.Skip(1) : _states.Where(state => NeedsMerge(state, target)))
        {
            Add(schemas, state, _ => { }, cancellation);
        }

        return schemas;
    }

    private static SeedException Refusal(StateSource state, List<string> conflicts, string other, string advice)
    {
        string ids = SeedText.List(conflicts, MaxNamed);
        return SeedException.At(state.Path, 0, $"These schema ids, or their references, name other schemas in {other}: {ids}. "
            + $"Records would be decoded with the wrong schema. {advice}.");
    }

    private List<RegistryRecord> Merge(SeedTarget target, Action<string> warn, CancellationToken cancellation)
    {
        List<RegistryRecord> records = [];
        SchemaSet? present = null;
        foreach (StateSource state in _states.Where(state => NeedsMerge(state, target)))
        {
            present ??= SchemasLog.Read(target);
            records.AddRange(Add(present, state, line => warn($"{state.Path}: {line}"), cancellation));
        }

        return records;
    }

    private bool NeedsMerge(StateSource state, SeedTarget target)
    {
        if (target.IsNew(SchemasTopic.Name))
        {
            // The first state fills the topic with its own log.
            return state != _states[0];
        }

        if (target.Context.AddsOnlyTopics)
        {
            return true;
        }

        // A restart that loads no records must not bring back deleted schemas.
        bool hasOnlySchemas = state.Topics.All(topic => topic == SchemasTopic.Name);
        return hasOnlySchemas ? target.NewTopics.Count > 0 : state.Topics.Any(target.IsNew);
    }
}
