using Compat.Client.Cluster;
using Compat.Wire;

namespace Compat.Operations.Tracing;

/// <summary>Why a search may have missed something. Each gap is a clause that can follow "The search is incomplete:".</summary>
public sealed class SearchGaps
{
    private const int MaxNamedTopics = 3;

    private readonly HashSet<string> _known = [];
    private readonly List<string> _clauses = [];

    /// <summary>The number of gaps.</summary>
    public int Count => _clauses.Count;

    /// <summary>The first gaps, and a clause that counts the others.</summary>
    public List<string> List(int max) => Count > max ? [.. _clauses.Take(max), $"and {Count - max} more"] : [.. _clauses];

    /// <summary>The same in one line.</summary>
    public string Describe(int max) => string.Join("; ", List(max));

    internal void Add(string clause) => Insert(Count, clause);

    /// <summary>The end of the whole search comes first, because it leaves the most unread.</summary>
    internal void AddStop(string cause, IEnumerable<TopicPartition> unfinished)
    {
        List<string> topics = [.. unfinished.Select(partition => partition.Topic).Distinct()];
        string more = topics.Count > MaxNamedTopics ? $" and {topics.Count - MaxNamedTopics} more" : "";
        Insert(0, topics.Count == 0 ? cause : $"{cause}, before the end of {string.Join(", ", topics.Take(MaxNamedTopics))}{more}");
    }

    internal void AddUnreadable(TopicPartition partition, KafkaException? cause) => Add(cause switch
    {
        null => $"{partition} cannot be read",
        { Error: ErrorCode.TopicAuthorizationFailed } => $"{partition.Topic} cannot be read: the user lacks the right Read on it",
        { Error: ErrorCode.LeaderNotAvailable } => $"{partition} cannot be read: it has no running leader",
        _ => $"{partition} cannot be read: {cause.Message}",
    });

    private void Insert(int index, string clause)
    {
        if (_known.Add(clause))
        {
            _clauses.Insert(index, clause.TrimEnd('.'));
        }
    }
}
