using Compat.Brokers.Configuration;
using Compat.Brokers.Hosting;
using Compat.Operations.States;
using Compat.Schemas.Registry.Merging;
using Compat.Seeding.Sources;
using Compat.Seeding.Start;
using Compat.Seeding.States;
using Microsoft.Extensions.Logging;

namespace Compat.Seeding.Saving;

/// <summary>A checked state file that replaces the state of a cluster: the former state is removed, and the file is loaded as <c>--from</c> loads it.</summary>
public sealed class RestorePlan
{
    private readonly SeedPlan _plan;
    private readonly RestoreMode _mode;

    /// <summary>Reads and validates the file. It changes nothing.</summary>
    /// <exception cref="BrokerStartException">The file is damaged, or does not suit the brokers.</exception>
    public RestorePlan(IReadOnlyList<BrokerConfig> configs, string file, RestoreMode mode, TimeProvider time, ILogger logger, CancellationToken cancellation)
    {
        _mode = mode;
        _plan = new SeedPlan(configs, [file], [])
        {
            IsRestore = true,
            AddsOnlyTopics = mode == RestoreMode.Add,
            IsUndo = mode == RestoreMode.Undo,
        };
        if (_plan.Files is not [{ Kind: SeedKind.State } state])
        {
            throw new BrokerStartException($"{file}: a state is one file whose name ends with {StateWriter.Endings}");
        }

        _plan.Check(time, logger, cancellation);
        State = StateReader.ReadState(state.Open);
    }

    /// <summary>The file's description.</summary>
    public SavedState State { get; }

    /// <inheritdoc cref="SeedPlan.LeftOut"/>
    public IReadOnlyList<string> LeftOut => WithoutPath(_plan.LeftOut);

    /// <summary>The other warnings of the check and the load.</summary>
    internal IReadOnlyList<string> Warnings => WithoutPath(_plan.Context.Warnings.ToList());

    internal RestoreOmissions Omissions => new(State, _plan.Files[0].Path, _plan.Context);

    /// <summary>Compares the file with the present state, and returns a line for each warning. It changes nothing.</summary>
    /// <exception cref="SeedException">Added records would be decoded with the wrong schema.</exception>
    internal List<string> Compare(FrozenCluster present, CancellationToken cancellation)
    {
        List<string> warnings = [];
        StateSource state = _plan.Sources.OfType<StateSource>().Single();
        var schemas = SchemaSet.Read(present.LogsOf(SchemasTopic.Name).Find(log => log.Partition.Partition == 0)?.Batches() ?? []);
        if (_mode == RestoreMode.Add)
        {
            SchemaSource.Add(schemas, state, _plan.Context.LeaveOut, cancellation);
        }
        else if (schemas.HasIds && FormerIds.WarningOf(SchemaMerge.KeepReadable(state.CopySchemas(cancellation), schemas)) is { } warning)
        {
            warnings.Add(warning);
        }

        return warnings;
    }

    /// <summary>Applies the file to started brokers that serve no client yet. After an error or a kill it has to be applied again.</summary>
    /// <exception cref="BrokerStartException">It cannot be applied.</exception>
    public async Task ApplyAsync(IReadOnlyList<Broker> brokers, CancellationToken stopping)
    {
        if (_mode == RestoreMode.Add)
        {
            Omissions.ReportNotAdded(new SeedHost(brokers[0]).Metadata.Image);
            await _plan.ApplyAsync(brokers, stopping);
            return;
        }

        try
        {
            await using var target = new SeedTarget(_plan.Context, brokers, []);
            var ids = FormerIds.Note(target);
            await FormerState.RemoveAsync(target, State, hasUsers: _mode == RestoreMode.Undo || State.Credentials.Count > 0, stopping);
            new TopicMarks(brokers[0].Options).Remove();

            // The disk then needs no room for both sets of records, and a rollback has the room that the former ones had.
            foreach (SeedHost host in target.Hosts)
            {
                host.Logs.PurgeDeleted();
            }

            await ids.KeepThroughAsync(() => _plan.ApplyAsync(brokers, stopping), stopping);
        }
        catch (Exception e) when (e is SeedException or IOException)
        {
            throw new BrokerStartException(e.Message, e);
        }
    }

    // The path is that of a temporary copy, which the user does not know.
    private List<string> WithoutPath(IEnumerable<string> lines) =>
        [.. lines.Select(line => line.Replace($"{_plan.Files[0].Path}: ", "", StringComparison.Ordinal))];
}
