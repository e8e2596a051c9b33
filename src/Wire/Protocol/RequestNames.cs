namespace Compat.Wire;

/// <summary>The resources that a request names, in its order and with its repetitions. A request for all topics names none.</summary>
public sealed class RequestNames
{
    private readonly Func<Uuid, string?>? _topicOf;

    /// <summary>Collects the names of a request.</summary>
    /// <param name="request">The request.</param>
    /// <param name="version">Its version.</param>
    /// <param name="topicOf">Returns the name of a topic id, or null. An id without a name is listed as text.</param>
    public RequestNames(IRequest request, short version, Func<Uuid, string?>? topicOf = null)
    {
        _topicOf = topicOf;
        request.AddNames(this, version);
    }

    /// <summary>The topic names.</summary>
    public List<string> Topics { get; } = [];

    /// <summary>The group ids.</summary>
    public List<string> Groups { get; } = [];

    /// <summary>The transactional ids.</summary>
    public List<string> TransactionalIds { get; } = [];

    internal void AddTopic(string? name, Uuid id) => Topics.Add(string.IsNullOrEmpty(name) ? _topicOf?.Invoke(id) ?? id.ToString() : name);
}
