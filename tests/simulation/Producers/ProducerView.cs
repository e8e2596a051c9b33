using System.Runtime.CompilerServices;
using Compat.Log;
using Compat.Log.Producers;

namespace Compat.Simulation.Producers;

/// <summary>Reads a log's producers. The simulation has one thread, so it needs no lock.</summary>
internal static class ProducerView
{
    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_producers")]
    public static extern ref ProducerStates Of(PartitionLog log);

    public static string Describe(ProducerState? state) => state is null
        ? "nothing"
        : $"epoch {state.Epoch}, sequence {state.LastSequence}{(state.MayHaveMissed ? " or later" : "")} at {state.LastOffset}, transaction from {state.TransactionFirstOffset}";
}
