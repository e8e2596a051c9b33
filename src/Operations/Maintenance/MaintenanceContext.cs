using Compat.Client.Cluster;

namespace Compat.Operations.Maintenance;

/// <summary>What a command that changes or copies a running cluster needs from its caller.</summary>
/// <param name="Client">The cluster.</param>
/// <param name="Print">Receives the plan and the result.</param>
/// <param name="Report">Receives progress and warnings.</param>
/// <param name="Cancellation">Stops the command. The same command then continues its work.</param>
public sealed record MaintenanceContext(KafkaClient Client, Action<string> Print, Action<string> Report, CancellationToken Cancellation)
{
    private long _reportedAt = Client.Time.GetTimestamp();

    /// <summary>Whether the command only prints its plan.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>The bytes per second that each broker may send and receive for moving replicas; null for no limit.</summary>
    public long? Throttle { get; init; }

    /// <summary>Whether it is time for the next line of progress. It is true every two seconds.</summary>
    internal bool IsProgressDue()
    {
        if (Client.Time.GetElapsedTime(_reportedAt).TotalSeconds < 2)
        {
            return false;
        }

        _reportedAt = Client.Time.GetTimestamp();
        return true;
    }

    /// <summary>Waits before the cluster is asked again.</summary>
    internal Task PauseAsync() => Task.Delay(TimeSpan.FromMilliseconds(100), Client.Time, Cancellation);
}

/// <summary>A command refuses its work, or cannot finish it. The message says what to do.</summary>
public sealed class MaintenanceException(string message) : Exception(message);

/// <summary>What <c>compat apply</c> applies, and what it may delete.</summary>
/// <param name="Paths">The files and folders with declarations.</param>
/// <param name="DeletedTopics">Topics to delete.</param>
/// <param name="DeletedUsers">Users whose passwords, ACLs and quotas end.</param>
/// <param name="MayDeleteRecords">Whether a changed setting may remove existing records.</param>
public sealed record ApplyOptions(IReadOnlyList<string> Paths, IReadOnlyList<string> DeletedTopics, IReadOnlyList<string> DeletedUsers, bool MayDeleteRecords);
