using System.Globalization;
using Compat.Text.Settings;

namespace Compat.Log.Configuration;

/// <summary>Which replicas of a topic are throttled on one side of replication: pairs of partition and broker, or all of them.</summary>
public sealed class ThrottledReplicas
{
    private const string Everything = "*";

    private readonly HashSet<(int Partition, int Broker)> _replicas;
    private readonly bool _isAll;

    private ThrottledReplicas(bool isAll, HashSet<(int Partition, int Broker)> replicas)
    {
        _isAll = isAll;
        _replicas = replicas;
    }

    /// <summary>None.</summary>
    public static ThrottledReplicas None { get; } = new(false, []);

    /// <summary>The rule for a setting that lists replicas.</summary>
    internal static ConfigRule Rule => new("[partitionId]:[brokerId],[partitionId]:[brokerId],...", value =>
        value is string[] list && (string.Concat(list) == Everything || list.All(IsReplica))
            ? null
            : "must be the literal '*' or a list of replicas as [partitionId]:[brokerId],[partitionId]:[brokerId],...");

    /// <summary>Parses the elements of a validated setting: <c>partition:broker</c> pairs, or a single <c>*</c>.</summary>
    public static ThrottledReplicas From(string[] elements)
    {
        string[] given = [.. elements.Where(element => element.Length > 0)];
        return given.Length == 0 ? None
            : given is [Everything] ? new ThrottledReplicas(true, None._replicas)
            : new ThrottledReplicas(false, given.Select(Parse).ToHashSet());
    }

    /// <summary>Whether a broker's replica of a partition is throttled.</summary>
    public bool Contains(int partition, int broker) => _isAll || (_replicas.Count > 0 && _replicas.Contains((partition, broker)));

    private static bool IsReplica(string text)
    {
        int colon = text.IndexOf(':', StringComparison.Ordinal);
        return text.Length == 0 || (colon > 0 && IsId(text.AsSpan(0, colon)) && IsId(text.AsSpan(colon + 1)));

        static bool IsId(ReadOnlySpan<char> id) => int.TryParse(id, NumberStyles.None, CultureInfo.InvariantCulture, out _);
    }

    private static (int Partition, int Broker) Parse(string element)
    {
        int colon = element.IndexOf(':', StringComparison.Ordinal);
        return (int.Parse(element.AsSpan(0, colon), CultureInfo.InvariantCulture), int.Parse(element.AsSpan(colon + 1), CultureInfo.InvariantCulture));
    }
}
