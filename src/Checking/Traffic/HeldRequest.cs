using Compat.Checking.Histories;

namespace Compat.Checking.Traffic;

/// <summary>The inputs whose ids a request writes to a place. The description names the request in the timeline.</summary>
internal sealed record Write(string Place, IReadOnlyList<int> Inputs, string Description);

internal enum Refusal
{
    /// <summary>Kafka's clients retry it by themselves.</summary>
    Retriable,
    Final,
}

/// <summary>A request of the application that waits for a decision. Disposing closes its connection unless it was answered.</summary>
internal abstract class HeldRequest(Timeline timeline) : IDisposable
{
    /// <summary>Its kind, such as "Produce".</summary>
    public abstract string Name { get; }

    public abstract IEnumerable<Write> Writes { get; }

    protected Timeline Timeline => timeline;

    /// <summary>Lets the request take effect, without a response to the client. Returns whether it succeeded.</summary>
    public abstract Task<bool> ApplyAsync();

    public abstract void Respond();

    /// <summary>Responds with an error for one place. The rest of the request takes effect.</summary>
    public abstract Task RefuseAsync(string place, Refusal refusal);

    public abstract void Disconnect();

    /// <summary>Handles the request normally.</summary>
    public async Task PassAsync()
    {
        await ApplyAsync();
        Respond();
    }

    public void NoteWrites(string outcome)
    {
        foreach (Write write in Writes)
        {
            Note(write, outcome);
        }
    }

    public void Dispose() => Disconnect();

    protected void Note(Write write, string outcome) =>
        timeline.Add(StepKind.Output, $"{write.Description} {outcome}.", inputs: write.Inputs);
}
