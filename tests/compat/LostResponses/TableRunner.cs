using System.Text.RegularExpressions;
using Compat.Clients.Tests.Drivers;

namespace Compat.Clients.Tests.LostResponses;

/// <summary>Runs the selected cells concurrently, because xunit runs the rows of a theory one after another.</summary>
public sealed class TableRunner : IAsyncDisposable
{
    // Cells mostly wait, but each has up to three processes.
    private const int MaxRunningCells = 32;

    private readonly SemaphoreSlim _slots = new(MaxRunningCells);
    private readonly Dictionary<(int Brokers, bool IsUnstable), TableCluster> _clusters = [];
    private readonly Lazy<Task<Dictionary<string, Task<CellResult>>>> _results;

    public TableRunner() => _results = new(StartOutsideTheTest);

    internal static IEnumerable<TableCell> Selected => FaultTable.Cells.Where(cell => Selects(cell.Name, cell.IsInGate));

    /// <summary>Whether COMPAT_FAULT_CELLS selects a cell: "all", a regular expression for the names, or by default the cells of the gate.</summary>
    internal static bool Selects(string name, bool isInGate) => Environment.GetEnvironmentVariable("COMPAT_FAULT_CELLS") switch
    {
        null or "" => isInGate,
        "all" => true,
        string pattern => Regex.IsMatch(name, pattern),
    };

    public async ValueTask DisposeAsync()
    {
        if (_results.IsValueCreated)
        {
            Task cells = Task.WhenAll((await _results.Value).Values);
            await cells.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await Task.WhenAll(_clusters.Values.Select(cluster => cluster.DisposeAsync().AsTask()));
        _slots.Dispose();
    }

    /// <summary>Waits for one cell. The first call starts them all.</summary>
    internal async Task<CellResult> ResultOfAsync(TableCell cell) => await (await _results.Value)[cell.Name];

    // Within a test's context, one driver's exit would fail the waits of all cells.
    private Task<Dictionary<string, Task<CellResult>>> StartOutsideTheTest()
    {
        using (ExecutionContext.SuppressFlow())
        {
            return Task.Run(() => Selected.ToDictionary(cell => cell.Name, cell => RunAsync(cell, ClusterOf(cell))));
        }
    }

    private TableCluster ClusterOf(TableCell cell)
    {
        (int Brokers, bool IsUnstable) key = (cell.Brokers, cell.NeedsUnstableCluster);
        if (!_clusters.TryGetValue(key, out TableCluster? cluster))
        {
            cluster = new TableCluster(key.Brokers, key.IsUnstable);
            _clusters[key] = cluster;
        }

        return cluster;
    }

    private async Task<CellResult> RunAsync(TableCell cell, TableCluster cluster)
    {
        await _slots.WaitAsync();
        try
        {
            await Installed.RequireAsync(cell.Client.Kind);
            await cluster.ReadyAsync();
            return await new CellRun(cell, cluster).ExecuteAsync();
        }
        finally
        {
            _slots.Release();
        }
    }
}
