using Compat.Testing;
using Compat.Wire;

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

    [Fact]
    public void Error_codes_keep_their_names_and_numbers()
    {
        string[] released = File.ReadAllLines(Path.Combine(Paths.Repository, "tests/server/Released/ErrorCodes.txt"));

        Assert.Empty(released.Except(Enum.GetValues<ErrorCode>().Select(code => $"{code} = {code:D}")));
        Assert.Equal(typeof(short), Enum.GetUnderlyingType(typeof(ErrorCode)));
    }

    // The names are strings, so that a refactoring does not change them too.
    [Theory]
    [InlineData("Compat.Wire.ErrorCode, Compat.Wire", typeof(Enum))]
    [InlineData("Compat.Server.Hosting.BrokerStartException, Compat.Brokers", typeof(Exception), "Void .ctor(System.String, System.Exception)", "Boolean IsOfListener")]
    [InlineData("Compat.Text.Settings.ConfigException, Compat.Text", typeof(FormatException))]
    public void Supported_types_of_other_assemblies_stay_public(string name, Type baseType, params string[] members)
    {
        Type type = Type.GetType(name, throwOnError: true)!;

        Assert.True(type.IsPublic);
        Assert.True(type.IsAssignableTo(baseType));
        Assert.Empty(members.Except(type.GetMembers().Select(member => $"{member}")));
    }
}
