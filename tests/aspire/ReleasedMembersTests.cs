namespace Compat.Aspire.Tests;

public class ReleasedMembersTests
{
    /// <summary>The file lists the public members of all released packages. A new release adds to it, and nothing is ever removed.</summary>
    [Fact]
    public void Released_members_still_exist() =>
        Assert.Empty(File.ReadLines(Path.Combine(Paths.SourceFolder(), "ReleasedMembers.txt")).Except(PublicMembers.Of(typeof(CompatKafkaResource).Assembly)));
}
