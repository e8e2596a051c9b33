using Compat.Brokers.Hosting;

namespace Compat.Seeding.Saving;

/// <summary>The brokers of a process, which a restore stops and starts again.</summary>
public interface IRunningBrokers
{
    /// <summary>The brokers.</summary>
    IReadOnlyList<Broker> Brokers { get; }

    /// <summary>Stops the brokers.</summary>
    Task EndAsync();

    /// <summary>Starts new brokers, which apply the restore before they serve. After an error, they are stopped.</summary>
    Task StartAgainAsync(BrokerOptions[] options, PendingRestore? restore);

    /// <summary>Ends the process with an error.</summary>
    void Fail(Exception failure);
}
