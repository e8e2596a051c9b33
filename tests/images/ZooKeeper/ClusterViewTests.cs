using Compat.Images.ZooKeeper;

namespace Compat.Images.Tests.ZooKeeper;

public class ClusterViewTests
{
    [Theory]
    [InlineData(null, "", true)]
    [InlineData(null, "2:", true)]
    [InlineData(null, "2:a", false)]
    [InlineData("1", "", true)]
    [InlineData("2", "", false)]
    [InlineData("2", "2:", true)]
    [InlineData("1 2", "2:a", false)]
    [InlineData("1 2 3", "2:", false)]
    [InlineData("1 2 3", "2: 3:", true)]
    [InlineData("1 2", "2: 3:b", false)]
    public void Broker_1_founds_only_if_no_other_broker_can_have_data(string? members, string running, bool mayFound) =>
        Assert.Equal(mayFound, View(members, running).MayFound(1));

    [Theory]
    [InlineData(null, "", "new", 1001)]
    [InlineData("1 2", "", "new", 1001)]
    [InlineData("1001 1003", "", "new", 1004)]
    [InlineData("1001", "1002:", "new", 1003)]
    [InlineData("1001 1002", "", "host1001", 1001)]
    public void A_generated_id_is_new_unless_the_broker_has_a_member_s_address(string? members, string running, string listener, int id) =>
        Assert.Equal(id, View(members, running).IdFor(listener));

    [Theory]
    [InlineData("")]
    [InlineData("[]")]
    [InlineData("""{"cluster":null,"members":[]}""")]
    [InlineData("""{"cluster":"a","members":[{"id":1.5,"listener":"h:1"}]}""")]
    [InlineData("""{"cluster":"a","members":{}}""")]
    [InlineData("""{"listener":"h:1","token":"t","id":1,"controller":"h:1","route":"h\n:99999"}""")]
    public void Foreign_content_is_no_roster_and_no_presence(string text)
    {
        byte[] bytes = System.Text.Encoding.UTF8.GetBytes(text);
        Assert.Null(Roster.Parse(bytes));
        Assert.Null(Presence.Parse(1, bytes));
    }

    /// <param name="members">The ids in the roster of cluster a; null for no roster.</param>
    /// <param name="running">ID:CLUSTER of each running broker; one with an empty disk has no cluster.</param>
    private static ClusterView View(string? members, string running) => new(
        members is null ? null : new Roster("a", [.. members.Split(' ').Select(MemberOf)]),
        Version: 0,
        [.. running.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(entry => entry.Split(':')).Select(pair => new Presence(MemberOf(pair[0]), "token", pair[1] is "" ? null : pair[1]))],
        Foreign: []);

    private static Member MemberOf(string id) => new(int.Parse(id, System.Globalization.CultureInfo.InvariantCulture), $"host{id}");
}
