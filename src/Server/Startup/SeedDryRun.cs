using Compat.Brokers.Configuration;
using Compat.Brokers.Hosting;
using Compat.Brokers.Logging;
using Compat.Platform.Processes;
using Compat.Seeding.Start;
using Compat.Server.Logging;
using Microsoft.Extensions.Logging;

namespace Compat.Server.Startup;

/// <summary><c>compat --from PATH --dry-run</c>: the check of a start, without a broker.</summary>
internal static class SeedDryRun
{
    /// <exception cref="BrokerStartException">A file is invalid, or none is named.</exception>
    public static void Print(
        IReadOnlyList<BrokerConfig> configs, IReadOnlyList<string> from, IReadOnlyList<TopicEntry> topics, TextWriter output)
    {
        IReadOnlyList<string> paths = from.Count > 0 ? from : configs[0].Seed.From;
        if (paths.Count == 0)
        {
            throw new BrokerStartException("--dry-run checks seed files. Name them with --from PATH");
        }

        var plan = new SeedPlan(configs, paths, topics);
        using (var log = new LineLoggerProvider(output, HostMachine.Time, new LoggerLevels(LogLevel.Information)))
        {
            plan.Check(HostMachine.Time, log.CreateLogger<SeedPlan>(), CancellationToken.None);
            plan.Preview(CancellationToken.None);
        }

        foreach (string line in plan.Describe())
        {
            output.WriteLine(LogText.Escape(line));
        }

        output.WriteLine("This is a dry run. Nothing was loaded. A start fills only the topics that it creates.");
    }
}
