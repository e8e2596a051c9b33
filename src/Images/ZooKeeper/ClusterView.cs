namespace Compat.Images.ZooKeeper;

/// <summary>A broker that may have data of the cluster.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Listener">The address of its inter-broker listener.</param>
internal sealed record Member(int Id, string Listener);

/// <summary>The persistent znode <c>/compat/quorum</c>.</summary>
/// <param name="ClusterId">The cluster.</param>
/// <param name="Members">Its brokers. The first is the one that wrote the znode.</param>
internal sealed record Roster(string ClusterId, IReadOnlyList<Member> Members)
{
    public static Roster? Parse(byte[] bytes) => Json.Read(bytes, json =>
        new Roster(json.Text("cluster"), json.Objects("members", member => new Member(member.GetProperty("id").GetInt32(), member.Text("listener")))));

    public bool Has(int id) => Members.Any(member => member.Id == id);

    /// <summary>The roster with a new member, or with a member's new address.</summary>
    public Roster With(Member added) => this with { Members = Has(added.Id) ? [.. Members.Select(member => member.Id == added.Id ? added : member)] : [.. Members, added] };

    public byte[] ToBytes() => Json.Write(json =>
    {
        json.WriteString("cluster", ClusterId);
        json.WriteObjects("members", Members, member =>
        {
            json.WriteNumber("id", member.Id);
            json.WriteString("listener", member.Listener);
        });
    });
}

/// <summary>The ephemeral znode <c>/compat/brokers/ID</c> of a running broker.</summary>
/// <param name="Member">The broker.</param>
/// <param name="Token">See <see cref="LocalState.Token"/>.</param>
/// <param name="ClusterId">The cluster whose data it may have; null while its disk is empty.</param>
/// <param name="Controller">Its controller; null until that listens.</param>
internal sealed record Presence(Member Member, string Token, string? ClusterId = null, Peer? Controller = null)
{
    public static Presence? Parse(int id, byte[] bytes) => Json.Read(bytes, json => new Presence(
        new Member(id, json.Text("listener")), json.Text("token"), json.TextOrNull("cluster"), json.TextOrNull("controller") is null ? null : Peer.Read(json)));

    public byte[] ToBytes() => Json.Write(json =>
    {
        json.WriteString("listener", Member.Listener);
        json.WriteString("token", Token);
        json.WriteString("cluster", ClusterId);
        Controller?.Write(json);
    });
}

/// <summary>What ZooKeeper says about the cluster, and the decisions that follow from it.</summary>
/// <param name="Roster">The roster; null if there is none.</param>
/// <param name="Version">The roster's version. A decision counts only if the roster can be written at this version.</param>
/// <param name="Running">The running brokers.</param>
/// <param name="Foreign">The ids in <c>/brokers/ids</c> that another kind of Kafka has registered.</param>
internal sealed record ClusterView(Roster? Roster, int Version, IReadOnlyList<Presence> Running, IReadOnlyList<int> Foreign)
{
    /// <summary>Kafka generates ids above reserved.broker.max.id, whose default is 1000.</summary>
    private const int FirstGeneratedId = 1001;

    /// <summary>The other members that may have data of the roster's cluster: those that run with it, and those that are absent.</summary>
    public IEnumerable<Member> HoldersBeside(int id) => Roster?.Members.Where(member =>
        member.Id != id && !Running.Any(broker => broker.Member.Id == member.Id && broker.ClusterId != Roster.ClusterId)) ?? [];

    /// <summary>Whether a broker with an empty disk may found a cluster: no other broker can have data.</summary>
    public bool MayFound(int id) => !HoldersBeside(id).Any() && Running.All(broker => broker.Member.Id == id || broker.ClusterId is null);

    /// <summary>The listening controllers of the roster's other members.</summary>
    public List<Peer> PeersOf(int id) =>
    [
        .. Running.Where(broker => broker.Member.Id != id && Roster is not null && broker.ClusterId == Roster.ClusterId && Roster.Has(broker.Member.Id))
            .Select(broker => broker.Controller).OfType<Peer>(),
    ];

    /// <summary>
    /// The id for a broker without broker.id. One at a member's address is that member with a new disk. The id of any other member is never
    /// reused, because that member may return with its data.
    /// </summary>
    public int IdFor(string listener) => Roster?.Members.FirstOrDefault(member => member.Listener == listener)?.Id
        ?? Running.Select(broker => broker.Member).Concat(Roster?.Members ?? []).Select(member => member.Id + 1).Append(FirstGeneratedId).Max();
}
