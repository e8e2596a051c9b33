namespace Compat.Sequences.Tests;

internal enum Pace
{
    Quick,

    /// <summary>Pauses longer where no response shows that the broker has finished its work.</summary>
    Patient,

    /// <summary>Like <see cref="Patient"/>, but there is no answer to wait for.</summary>
    Recording,
}

/// <summary>Where and how a sequence runs. Its names have a prefix, because sequences share a broker.</summary>
internal sealed record ClientContext(int Port, string Prefix, Pace Pace);

/// <summary>The other broker's answer to the current step, and whether an answer would pass. Both decide only how long a client waits.</summary>
internal sealed record Expectation(Json Answer, Func<object, bool> Accepts);
