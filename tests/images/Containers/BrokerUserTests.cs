using Compat.Images.Containers;

namespace Compat.Images.Tests.Containers;

public class BrokerUserTests
{
    [Theory]
    [InlineData(0, 0, "644", 1654)]
    [InlineData(1001, 0, "644", 1001)]
    [InlineData(1001, 1000, "644", 1001)]
    [InlineData(1001, 1000, "600", 1000)]
    public void The_owner_of_a_private_key_comes_before_the_owner_of_the_data(uint dataOwner, uint keyOwner, string keyMode, uint expected) =>
        Assert.Equal(new BrokerUser(expected, BrokerUser.Own), Select(("/data", dataOwner, "755"), ("/keys/a", keyOwner, keyMode)));

    [Fact]
    public void A_closed_directory_makes_its_files_private() => Assert.Equal(1000u, Select(("/keys", 1000, "700"), ("/keys/a", 0, "644")).User);

    [Fact]
    public void No_user_but_root_reads_a_private_key_of_root() =>
        Assert.Equal("only its owner may read /keys/a", Assert.Throws<IOException>(() => Select(("/keys/a", 0, "600"))).Message);

    [Fact]
    public void No_user_but_root_reads_the_private_keys_of_two_users() =>
        Assert.Equal("only its owner may read /keys/b", Assert.Throws<IOException>(() => Select(("/keys/a", 1000, "600"), ("/keys/b", 1001, "600"))).Message);

    private static BrokerUser Select(params (string Path, uint User, string Mode)[] files) => BrokerUser.Select(
        ["/data/new"],
        ["/keys/a", "/keys/b"],
        path => files.Where(file => file.Path == path.Replace('\\', '/')).Select(file => new FileOwner(file.User, 0, (UnixFileMode)Convert.ToInt32(file.Mode, 8))).FirstOrDefault());
}
