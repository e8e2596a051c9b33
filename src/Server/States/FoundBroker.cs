using Compat.Brokers.Configuration;
using Compat.Seeding.Saving;

namespace Compat.Server.States;

/// <summary>The broker that <c>compat save</c> or <c>compat restore</c> targets.</summary>
/// <param name="Directory">The directory of its restore files.</param>
/// <param name="Configs">Its settings, as far as the command knows them.</param>
/// <param name="Running">The connection to it, if it runs.</param>
/// <param name="Stopped">Its locked directories, if it does not.</param>
internal sealed record FoundBroker(string Directory, IReadOnlyList<BrokerConfig> Configs, ControlChannel? Running, StoppedCluster? Stopped)
    : IDisposable
{
    public void Dispose()
    {
        Running?.Dispose();
        Stopped?.Dispose();
    }
}
