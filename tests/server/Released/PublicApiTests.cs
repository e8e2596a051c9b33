using Compat.Testing;

namespace Compat.Server.Tests.Released;

/// <summary>The changes of the .NET packages that PublicApiAnalyzers would accept.</summary>
public class PublicApiTests
{
    [Theory]
    [InlineData("Testing")]
    [InlineData("Aspire")]
    [InlineData("LoadTesting")]
    public void No_shipped_member_is_marked_as_removed(string project) =>
        Assert.DoesNotContain("*REMOVED*", File.ReadAllText(Path.Combine(Paths.Repository, "src", project, "PublicAPI.Unshipped.txt")));

    [Theory]
    [InlineData(typeof(AttachedKafka), typeof(IAsyncDisposable))]
    [InlineData(typeof(KafkaAssertionException), typeof(Exception))]
    [InlineData(typeof(KafkaClock), typeof(TimeProvider))]
    [InlineData(typeof(KafkaFault), typeof(IDisposable))]
    [InlineData(typeof(KafkaScope), typeof(IAsyncDisposable))]
    [InlineData(typeof(TestBroker), typeof(IAsyncDisposable))]
    [InlineData(typeof(TestKafka), typeof(IAsyncDisposable))]
    public void Released_types_keep_their_base_types(Type type, Type baseType) => Assert.True(type.IsAssignableTo(baseType));
}
