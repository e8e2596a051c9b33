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

    /// <summary>Whether to ask every few milliseconds. A replica may serve its damage only for that long.</summary>
    public bool IsEager { get; set; }

    /// <summary>The last request that had to be repeated, and why.</summary>
    public string? LastRetry { get; protected set; }

    protected SimulationContext Context { get; } = context;

    protected Application Application { get; } = new(context);

    protected ClusterClient Client => Application.Client;

    /// <summary>The number of things to ask for.</summary>
    protected abstract int Questions { get; }

    protected virtual int LongestPauseMs => 1_500;

    /// <summary>Makes one more change.</summary>
    public abstract Task ChangeAsync();

    /// <summary>Asks and changes side by side, so that a change that waits stops no question.</summary>
    /// <param name="isAsking">False for changes only. A fetch makes the broker verify its records, so none precedes the damage.</param>
    /// <param name="stopping">Ends both after their current request.</param>
    public Task[] Start(Func<bool> isAsking, CancellationToken stopping) => [KeepAskingAsync(isAsking, stopping), KeepChangingAsync(stopping)];

    /// <summary>Ends the client's process. Its tasks never complete.</summary>
    public void Kill() => Client.Kill();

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

    public static void Require(bool condition, string failure)
    {
        if (!condition)
        {
            throw new SimulationException($"wrong answer: {failure}");
        }
    }

    /// <summary>Asks once and checks the answer. Returns false after a retriable error.</summary>
    protected abstract Task<bool> AskAsync(int question);

    protected virtual int PickQuestion() => Client.Random.Next(Questions);

    /// <summary>Fails the run for an error that would reach the application. Consumers do not retry after CORRUPT_MESSAGE.</summary>
    protected bool IsSuccess(ErrorCode error, string request)
    {
        bool isAllowed = error == ErrorCode.CorruptMessage ? IsLossAllowed : error is ErrorCode.None or ErrorCode.ConcurrentTransactions || error.IsRetriable();
        Require(isAllowed, $"{request} failed with {error}");
        if (error != ErrorCode.None)
        {
            LastRetry = $"{request} failed with {error}";
        }

        return error == ErrorCode.None;
    }

    private async Task KeepAskingAsync(Func<bool> isAsking, CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            if (isAsking() && Questions > 0)
            {
                await AskAsync(PickQuestion());
            }

            await Client.PauseAsync(1, IsEager ? 20 : 400);
        }
    }

    private async Task KeepChangingAsync(CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            await ChangeAsync();
            await Client.PauseAsync(1, LongestPauseMs);
        }
    }
}
