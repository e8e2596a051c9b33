using Compat.Simulation.Clients;
using Compat.Simulation.PowerCuts;
using Compat.Simulation.Time;
using Compat.Wire;

namespace Compat.Simulation.Damage.Witnesses;

/// <summary>A client that remembers what the cluster has confirmed. Each answer must agree with that, or be a retriable error.</summary>
/// <param name="context">The run.</param>
/// <param name="topic">The topic that stores what this client asks for.</param>
internal abstract class Witness(SimulationContext context, string topic)
{
    public string Topic => topic;

    /// <summary>Whether the only replica of <see cref="Topic"/> is damaged. An answer may then lack what is lost, but must invent nothing.</summary>
    public bool IsLossAllowed { get; set; }

    protected Application Application { get; } = new(context);

    protected ClusterClient Client => Application.Client;

    /// <summary>The number of things to ask for.</summary>
    protected abstract int Questions { get; }

    /// <summary>Makes one more change. It replaces no earlier one, because that would hide its loss.</summary>
    public abstract Task ChangeAsync();

    /// <summary>Asks and changes side by side, so that a change that waits stops no question.</summary>
    /// <param name="isEager">Whether to ask every few milliseconds. A replica may serve its damage only for that long.</param>
    /// <param name="stopping">Ends both after their current request.</param>
    public Task[] Start(bool isEager, CancellationToken stopping) => [KeepAskingAsync(isEager, stopping), KeepChangingAsync(stopping)];

    /// <summary>Repeats every question until it has an answer.</summary>
    public async Task AskAllAsync()
    {
        for (int question = 0; question < Questions; question++)
        {
            while (!await AskAsync(question))
            {
                await Application.PauseAsync();
            }
        }
    }

    protected static void Require(bool condition, string failure)
    {
        if (!condition)
        {
            throw new SimulationException($"wrong answer: {failure}");
        }
    }

    /// <summary>Asks once and checks the answer. Returns false after a retriable error.</summary>
    protected abstract Task<bool> AskAsync(int question);

    /// <summary>Fails the run for an error that would reach the application. Consumers do not retry after CORRUPT_MESSAGE.</summary>
    protected bool IsSuccess(ErrorCode error, string request)
    {
        bool isAllowed = error == ErrorCode.CorruptMessage ? IsLossAllowed : error is ErrorCode.None or ErrorCode.ConcurrentTransactions || error.IsRetriable();
        Require(isAllowed, $"{request} failed with {error}");
        return error == ErrorCode.None;
    }

    private async Task KeepAskingAsync(bool isEager, CancellationToken stopping)
    {
        for (int count = Client.Random.Next(Questions); !stopping.IsCancellationRequested; count++)
        {
            await AskAsync(count % Questions);
            await Client.PauseAsync(1, isEager ? 10 : 300);
        }
    }

    private async Task KeepChangingAsync(CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            await Client.PauseAsync(50, 1_500);
            await ChangeAsync();
        }
    }
}
