using System.Globalization;

namespace Compat.Testing;

/// <summary>A client request that a broker has completed or abandoned.</summary>
public sealed record KafkaRequest
{
    /// <summary>The request's API. APIs that applications do not use appear as numbers.</summary>
    public required Api Api { get; init; }

    /// <summary>The request's version.</summary>
    public required short Version { get; init; }

    /// <summary>The <c>client.id</c>; empty if the client gave none.</summary>
    public required string Client { get; init; }

    /// <summary>The id of the broker that received it.</summary>
    public required int Broker { get; init; }

    /// <summary>The topics that the request names. An incremental fetch omits topics that have not changed.</summary>
    public required IReadOnlyList<string> Topics { get; init; }

    /// <summary>The group that the request names; null if it names none.</summary>
    public required string? Group { get; init; }

    /// <summary>The errors in the response, by Kafka's names such as <c>NOT_LEADER_OR_FOLLOWER</c>.</summary>
    public required IReadOnlyList<string> Errors { get; init; }

    /// <summary>Whether a response was sent. There is none with <c>acks=0</c>, or if a fault suppressed it.</summary>
    public required bool IsAnswered { get; init; }

    /// <summary>The effect of the fault that hit it, for example <c>LoseAnswer</c>; null if none did.</summary>
    public string? Fault { get; init; }

    /// <summary>Its arrival time on <see cref="TestKafka.Clock"/>.</summary>
    public required DateTimeOffset Time { get; init; }

    /// <summary>How long it took.</summary>
    public required TimeSpan Duration { get; init; }

    /// <summary>The request in one line.</summary>
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{Time:HH:mm:ss.fff} {Api} v{Version} of {(Client.Length == 0 ? "a client without an id" : Client)} to broker {Broker}{About}: {Outcome} after {Duration.TotalMilliseconds:0.#} ms{(Fault is null ? "" : $", by a fault of the test: {Fault}")}");

    private string About => (Topics.Count == 0 ? "" : $" for {string.Join(", ", Topics)}") + (Group is null ? "" : $" in group {Group}");

    private string Outcome => !IsAnswered ? "no answer" : Errors.Count == 0 ? "answered" : string.Join(", ", Errors);
}
