using Compat.Brokers.Faults;
using Compat.Wire;

namespace Compat.Brokers.Clients;

/// <summary>The JSON name and the wording of a fault's effect. Each text is the predicate of a sentence about the fault.</summary>
/// <param name="Effect">The effect.</param>
/// <param name="Member">The member of a fault's JSON that selects it.</param>
/// <param name="Present">What it does to the given requests.</param>
/// <param name="Past">What it did to a request that took the given time.</param>
public sealed record FaultEffectText(
    FaultEffect Effect, string Member, Func<Fault, string, string> Present, Func<Fault, string, string> Past)
{
    /// <summary>One entry for each effect.</summary>
    public static IReadOnlyList<FaultEffectText> All { get; } =
    [
        new(FaultEffect.Answer, "answer",
            (fault, requests) => $"answers {requests} with {ErrorOf(fault)}",
            (fault, _) => $"answered the request with {ErrorOf(fault)}.")
        {
            HasValue = true,
        },
        new(FaultEffect.Delay, "delayMs",
            (fault, requests) => $"delays {requests} by {DelayOf(fault)}",
            (fault, _) => $"delayed the request by {DelayOf(fault)}.")
        {
            HasValue = true,
            Waiting = fault => $"delays the request by {DelayOf(fault)}.",
            Abandoned = took => $"delayed the request until the connection ended after {took}.",
        },
        new(FaultEffect.Drop, "drop",
            (_, requests) => $"drops {requests} without a response",
            (_, took) => $"dropped the request. The connection ended after {took}.")
        {
            Waiting = _ => "has dropped the request. The client waits until its own timeout.",
        },
        new(FaultEffect.Close, "close",
            (_, requests) => $"closes the connection at {requests}",
            (_, _) => "closed the connection. The request was not carried out."),
        new(FaultEffect.LoseAnswer, "loseAnswer",
            (_, requests) => $"loses the response to {requests}",
            (_, _) => "lost the response and closed the connection. The request was carried out."),
        new(FaultEffect.CutAnswer, "cutAnswer",
            (fault, requests) => $"cuts the response to {requests} after {Wording.Count(fault.AnswerBytes, "byte")}",
            (_, _) => "cut the response and closed the connection. The request was carried out.")
        {
            HasValue = true,
        },
        new(FaultEffect.Hold, "hold",
            (_, requests) => $"holds {requests} until it is ended",
            (_, took) => $"held the request for {took}.")
        {
            Waiting = _ => "holds the request until the fault is ended.",
            Abandoned = took => $"held the request until the connection ended after {took}.",
        },
    ];

    /// <summary>Whether the JSON member has a value other than <c>true</c>.</summary>
    public bool HasValue { get; private init; }

    /// <summary>What it does to a request that has no response yet.</summary>
    internal Func<Fault, string> Waiting { get; private init; } = _ => "has hit the request.";

    /// <summary>Replaces <see cref="Past"/> if the client has left meanwhile.</summary>
    internal Func<string, string>? Abandoned { get; private init; }

    /// <summary>The entry of an effect.</summary>
    public static FaultEffectText Of(FaultEffect effect) => All.Single(text => text.Effect == effect);

    private static string ErrorOf(Fault fault) => fault.IsForRegistry ? $"status {fault.Status}" : fault.Error.KafkaName();

    private static string DelayOf(Fault fault) => Wording.Duration((long)fault.Delay.TotalMilliseconds);
}
