using Compat.Wire;

namespace Compat.Replication.Recovery;

/// <summary>The command with which an operator accepts a loss of records.</summary>
public static class UncleanElectionCommand
{
    /// <summary>The command for one partition. A topic's name needs no quotes in a shell.</summary>
    public static string For(TopicPartition partition) =>
        $"compat leader-election --bootstrap-server HOST:PORT --election-type unclean --topic {partition.Topic} --partition {partition.Partition}";
}
