using System.Globalization;
using Compat.Cluster.Tests.Histories.Transactions;
using Confluent.Kafka;

namespace Compat.Cluster.Tests.Workloads.Transactions;

/// <summary>A copy of the application as a process of its own, to be killed. It ends with whoever started it.</summary>
internal static class TransformingProcess
{
    /// <summary>The first argument of such a process.</summary>
    public const string CommandName = "transform";

    /// <summary>What every copy does.</summary>
    public static readonly Transformation Work = new("inputs", "results");

    private const long ValuesAProcess = 1_000_000_000;

    /// <summary>Starts a copy.</summary>
    /// <param name="clients">The settings of its clients.</param>
    /// <param name="transactionalId">Its transactional id.</param>
    /// <param name="ordinal">Different in each process, so that its results are, too.</param>
    public static ChildProcess Start(TransactionalClients clients, string transactionalId, int ordinal) => ChildProcess.Start(
        "dotnet",
        [
            Path.Combine(Paths.Output, "Compat.Cluster.Tests.dll"), CommandName, clients.Bootstrap, $"{clients.TransactionTimeout.TotalSeconds}",
            transactionalId, $"{ordinal}", $"{clients.CommitsBeside}",
        ]);

    /// <summary>Works until the process ends.</summary>
    public static int Run(string[] arguments)
    {
        new Thread(EndWithInput) { IsBackground = true }.Start();
        TransactionalClients clients = new(arguments[0], TimeSpan.FromSeconds(double.Parse(arguments[1], CultureInfo.InvariantCulture)))
        {
            CommitsBeside = bool.Parse(arguments[4]),
        };
        long next = ValuesAProcess * int.Parse(arguments[3], CultureInfo.InvariantCulture);
        while (true)
        {
            try
            {
                // Nobody asks a process for its history.
                new TransformingCopy(clients, new TransactionHistory(), Work, () => next++).Run("transformers", arguments[2], CancellationToken.None, CancellationToken.None);
            }
            catch (KafkaException e)
            {
                Console.Error.WriteLine($"{TimeProvider.System.GetUtcNow():HH:mm:ss.fff} {e.Error}");
            }
        }
    }

    private static void EndWithInput()
    {
        while (Console.ReadLine() is not null)
        {
            // Nothing is said to it.
        }

        Environment.Exit(0);
    }
}
