namespace Compat.Log.Checkpoints;

/// <summary>The topics of which a broker has flushed every record that it has acknowledged.</summary>
/// <param name="HasUnlisted">Whether these are all topics but the listed ones. Otherwise they are only the listed ones.</param>
/// <param name="Listed">The exceptions.</param>
internal sealed record FlushedTopics(bool HasUnlisted, IReadOnlySet<string> Listed)
{
    public static FlushedTopics None => new(HasUnlisted: false, new HashSet<string>());

    public bool Contains(string topic) => HasUnlisted != Listed.Contains(topic);

    public bool IsSameAs(FlushedTopics? other) => HasUnlisted == other?.HasUnlisted && Listed.SetEquals(other.Listed);
}
