using Offered = Compat.Wire.Messages.JoinGroupRequest.JoinGroupRequestProtocol;

namespace Compat.Coordination.Groups.Classic;

/// <summary>The protocols (assignment strategies) that a member supports, each with the member's metadata.</summary>
internal sealed class MemberProtocols(List<Offered> offered)
{
    /// <summary>The protocols in the member's order of preference. The metadata is copied, because the request's memory is reused.</summary>
    public List<Offered> All { get; } =
        [.. offered.DistinctBy(protocol => protocol.Name).Select(protocol => new Offered { Name = protocol.Name, Metadata = protocol.Metadata.ToArray() })];

    /// <summary>The metadata for a protocol; empty for one that the member does not support.</summary>
    public ReadOnlyMemory<byte> Metadata(string? name) => Find(name)?.Metadata ?? default;

    /// <summary>Whether the member has the protocol with exactly this metadata.</summary>
    public bool Has(string? name, ReadOnlySpan<byte> metadata) => Find(name) is { } protocol && metadata.SequenceEqual(protocol.Metadata.Span);

    /// <summary>Whether a JoinGroup offers the same names and metadata in the same order.</summary>
    public bool Matches(List<Offered> others) =>
        others.Count == All.Count && others.Zip(All).All(pair => pair.First.Name == pair.Second.Name && Has(pair.First.Name, pair.First.Metadata.Span));

    private Offered? Find(string? name) => All.Find(protocol => protocol.Name == name);
}
