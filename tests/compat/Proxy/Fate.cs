namespace Compat.Clients.Tests.Proxy;

/// <summary>What becomes of a request and its answer. A frame that waits also holds back the later frames of its direction.</summary>
internal sealed record Fate
{
    public static Fate Pass { get; } = new();

    /// <summary>The connection breaks before the broker has the request.</summary>
    public static Fate CutBeforeTheBrokerSeesIt { get; } = new() { CutsTheRequest = true };

    /// <summary>The broker does what it was asked; the connection breaks before the client learns of it.</summary>
    public static Fate CutInPlaceOfTheAnswer { get; } = new() { OnAnswer = _ => Task.FromResult(AnswerFate.Cut) };

    /// <summary>The broker does what it was asked; the client waits until its own timeout.</summary>
    public static Fate SwallowTheAnswer { get; } = new() { OnAnswer = _ => Task.FromResult(AnswerFate.Swallow) };

    public bool CutsTheRequest { get; private init; }

    /// <summary>Whether the client's side of the connection closes at once, while the broker's side stays open for this request.</summary>
    public bool OutlivesTheClient { get; init; }

    /// <summary>The request goes to the broker when this task completes.</summary>
    public Task Departure { get; init; } = Task.CompletedTask;

    /// <summary>Receives the answer's frame, which waits for the result.</summary>
    public Func<byte[], Task<AnswerFate>> OnAnswer { get; init; } = _ => Task.FromResult(AnswerFate.Pass);
}

internal enum AnswerFate
{
    Pass,
    Cut,
    Swallow,
}
