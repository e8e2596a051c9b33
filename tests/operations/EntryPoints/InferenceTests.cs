using Compat.Testing;
using Compat.Tools.Tests;

namespace Compat.Operations.Tests.EntryPoints;

/// <summary>What compat send infers from a topic or a file, and what it says about that.</summary>
public sealed class InferenceTests(SharedKafka shared)
{
    private const string Events = """
        syntax = "proto3"; message Placed { int32 id = 1; string item = 2; } message Cancelled { int32 id = 1; int32 code = 3; }
        """;

    private const string Cancelled = "#02020801";

    [Theory]
    [InlineData("""{"id":2} {"id":3}""", " ->#02020802 ->#02020803", "^.*message Cancelled, like .*--value-message NAME.$")]
    [InlineData("""{"id":2} {"item":"a"}""", "", "(?s)message Cancelled.*--value-message.*cannot be serialized")]
    [InlineData("""{"item":"a"} {"id":2}""", "", "cannot be serialized")]
    [InlineData("""{"id":2} --value-message=Placed""", " ->#000802", "^$")]
    [InlineData("""{"id":2} --ignore-stored""", " ->#000802", "^$")]
    [InlineData("""{"item":"a"} --value-message=Cancelled""", "", "cannot be serialized")]
    [InlineData("""{"item":"a","code":1}""", "", "cannot be serialized")]
    public async Task A_stored_Protobuf_message_is_named_and_an_option_overrides_it(string arguments, string added, string said)
    {
        using var scene = new WriteScene(shared, Events);
        string topic = await scene.CreateTopicAsync(Cancelled);

        ToolResult result = await shared.RunAsync("send", [topic, scene.RegistrySetting, "--registry", .. arguments.Split(' ')]);

        Assert.Matches(said, result.Error);
        Assert.Equal($"->{Cancelled}{added}", await scene.StoredAsync(shared.Kafka, topic));
    }

    [Fact]
    public async Task A_user_who_may_only_write_sends_with_the_registrys_schema()
    {
        var settings = new Dictionary<string, string>
        {
            ["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            ["allow.everyone.if.no.acl.found"] = "true",
        };
        await using TestKafka kafka = await TestKafka.StartAsync(new() { Settings = settings }, TestContext.Current.CancellationToken);
        using var scene = new WriteScene(shared, Events);
        string topic = await scene.CreateTopicAsync();
        await kafka.CreateTopicAsync(topic);
        string server = $"--bootstrap-server={kafka.BootstrapServers}";
        string[] send = [topic, server, scene.RegistrySetting, "--registry", """{"id":2}"""];
        (await ToolCall.RunAsync("send", send)).Succeeded();
        (await ToolCall.RunAsync("acls", server, "--add", "--allow-principal=User:*", "--operation=Write", $"--topic={topic}")).Succeeded();

        ToolResult result = await ToolCall.RunAsync("send", send);

        result.Succeeded();
        (await ToolCall.RunAsync("send", [.. send, "--ignore-stored"])).Succeeded();
        Assert.Equal(3, kafka.EndOf(topic));
    }

    [Theory]
    [InlineData("", "has no records")]
    [InlineData("id,name\n", "has no records")]
    public async Task An_empty_file_succeeds_with_a_warning(string text, string warning)
    {
        using var call = new ToolCall { Input = text };

        ToolResult result = await call.StartAsync("send", "-b", shared.Address, await shared.CreateTopicAsync(), "--format=csv");

        Assert.Contains(warning, result.Error);
        Assert.Equal(0, result.ExitCode);
    }
}
