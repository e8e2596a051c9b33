using Compat.Platform.Processes;

namespace Compat.Tests;

/// <summary>The clock for brokers and clients on real sockets. A stall of the machine does not expire their deadlines.</summary>
internal static class SteadyClock
{
    public static TimeProvider Shared => HostMachine.RunningTime;
}
