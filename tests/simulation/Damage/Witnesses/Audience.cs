namespace Compat.Simulation.Damage.Witnesses;

/// <summary>The witnesses of a run, and their processes.</summary>
/// <param name="kinds">Each begins a new client.</param>
/// <param name="watch">Gets each task of a client.</param>
internal sealed class Audience(Func<Witness>[] kinds, Action<Task> watch) : IDisposable
{
    private readonly Witness?[] _witnesses = new Witness?[kinds.Length];
    private readonly Dictionary<Witness, Task> _running = [];
    private CancellationTokenSource _stopping = new();

    /// <summary>Whether the clients ask questions beside their changes.</summary>
    public bool IsAsking { get; set; }

    public IEnumerable<Witness> All => _witnesses.OfType<Witness>();

    /// <summary>A client that has not finished its request; null if all rest.</summary>
    public Witness? Busy => All.FirstOrDefault(witness => _running.TryGetValue(witness, out Task? work) && !work.IsCompleted);

    /// <summary>Starts the clients that rest, and replaces the dismissed ones.</summary>
    public void Start()
    {
        if (_stopping.IsCancellationRequested)
        {
            _stopping.Dispose();
            _stopping = new CancellationTokenSource();
            _running.Clear();
        }

        for (int index = 0; index < kinds.Length; index++)
        {
            Witness witness = _witnesses[index] ??= kinds[index]();
            if (!_running.ContainsKey(witness))
            {
                Task[] tasks = witness.Start(() => IsAsking, _stopping.Token);
                Array.ForEach(tasks, watch);
                _running[witness] = Task.WhenAll(tasks);
            }
        }
    }

    /// <summary>Lets each client rest after its current change or question.</summary>
    public void Stop() => _stopping.Cancel();

    /// <summary>Kills the clients that know of a future which the broker has lost.</summary>
    public void Dismiss(Func<Witness, bool> isChosen)
    {
        for (int index = 0; index < kinds.Length; index++)
        {
            if (_witnesses[index] is { } witness && isChosen(witness))
            {
                witness.Kill();
                _witnesses[index] = null;
            }
        }
    }

    public void Dispose() => _stopping.Dispose();
}
