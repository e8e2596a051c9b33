using Compat.Brokers.Configuration;
using Compat.Brokers.Hosting;
using Compat.Brokers.Logging;
using Compat.Platform.Files;
using Compat.Security.Sasl;
using Microsoft.Extensions.Logging;

namespace Compat.Seeding.Sources;

/// <summary>What a source knows while it checks its files. No broker runs yet.</summary>
/// <param name="Config">The settings of the first broker. <see cref="BrokerConfig.Seed"/> has those for seed data.</param>
/// <param name="Brokers">The number of brokers in this process.</param>
/// <param name="IsWholeCluster">Whether the cluster has no other nodes.</param>
/// <param name="Files">Reads further files, such as passwords.</param>
/// <param name="Time">The clock.</param>
/// <param name="Logger">The log.</param>
public sealed record SeedContext(BrokerConfig Config, int Brokers, bool IsWholeCluster, SettingFiles Files, TimeProvider Time, ILogger Logger)
{
    /// <summary>The topics of <c>create.topics</c> and of the image dialects.</summary>
    public IReadOnlyList<TopicEntry> Topics { get; init; } = [];

    /// <summary>Whether a state's users, ACLs, quotas and settings of groups and brokers are left out, as by <c>restore --add</c>.</summary>
    public bool AddsOnlyTopics { get; init; }

    /// <summary>Whether the state returns to its own brokers, so that its topics follow their startup defaults again.</summary>
    internal bool IsUndo { get; init; }

    /// <summary>Whether the files are for a running cluster, whose settings are unknown.</summary>
    internal bool IsRemote { get; init; }

    /// <summary>The lines of <see cref="Warn"/>.</summary>
    internal ReportLines Warnings { get; } = new();

    /// <summary>Whether the cluster is a test's, whose topics get only the declared settings.</summary>
    internal bool IsForTest { get; init; }

    /// <summary>The lines of <see cref="LeaveOut(string)"/>.</summary>
    internal ReportLines LeftOut { get; } = new();

    /// <summary>Whether a listener offers a SCRAM mechanism.</summary>
    public bool Offers(ScramHash hash) => IsRemote || Config.Listeners.Listeners.Any(listener => Config.HasMechanism(listener.Name, hash.Name));

    /// <summary>Logs one line at the level Warning, with control characters escaped.</summary>
    public void Warn(string line)
    {
        Warnings.Add(line);
        SeedLog.Write(Logger, LogLevel.Warning, line);
    }

    /// <summary>Logs one line at the level Information, with control characters escaped.</summary>
    public void Inform(string line) => SeedLog.Write(Logger, LogLevel.Information, line);

    /// <summary>Warns that a part of a file is not loaded, which makes the result of a restore partial.</summary>
    internal void LeaveOut(string line)
    {
        LeftOut.Add(line);
        SeedLog.Write(Logger, LogLevel.Warning, line);
    }

    /// <summary>Names the items of one kind that are not loaded, if there are any.</summary>
    internal void LeaveOut(string origin, string kind, IEnumerable<string> items, string reason)
    {
        if (items.Distinct().ToList() is [_, ..] names)
        {
            LeaveOut($"{origin}: {kind} are left out ({SeedText.List(names, max: 10)}), because {reason}");
        }
    }
}

internal static partial class SeedLog
{
    public static void Write(ILogger logger, LogLevel level, string line)
    {
        string escaped = LogText.Escape(line);
        LogLine(logger, level, escaped);
    }

    [LoggerMessage(Message = "{Line}")]
    private static partial void LogLine(ILogger logger, LogLevel level, string line);
}
