using System.Net;
using Compat.Tools.Tests;
using Compat.Web.Tests.Console;

namespace Compat.Operations.Tests.EntryPoints;

public class RedriveFilterTests(SharedKafka shared)
{
    [Theory]
    [InlineData("limit", "3", "012")]
    [InlineData("partition", "1", "13")]
    [InlineData("offsets", "11-12", "12")]
    [InlineData("offsets", "13", "3")]
    [InlineData("group", "mail", "0")]
    [InlineData("reason", "EXCEEDED", "23")]
    [InlineData("source", "other", "")]
    [InlineData("before", "2020-01-01", "0")]
    [InlineData("offsets", "12-11", null)]
    [InlineData("offsets", "1-2-3", null)]
    [InlineData("partition", "2147483648", null)]
    [InlineData("limit", "-1", null)]
    public async Task Tool_and_console_send_the_same_dead_letters_or_both_refuse(string option, string value, string? sent)
    {
        DeadLetterScene ofTool = await DeadLetterScene.CreateAsync(shared);
        DeadLetterScene ofConsole = await DeadLetterScene.CreateAsync(shared);
        using var http = new ConsoleHttp(shared.Kafka.ConsoleUrl);
        var body = new Dictionary<string, string> { [option] = value };

        ToolResult result = await shared.RunAsync("redrive", ofTool.Topic, $"--{option}", value);
        (HttpStatusCode status, _) = await http.AskAsync("POST", $"dead-letters/{ofConsole.Topic}/redrive", body);

        Assert.Equal(sent is null ? (1, HttpStatusCode.BadRequest) : (0, HttpStatusCode.OK), (result.ExitCode, status));
        Assert.Equal(sent ?? "", await ValuesAsync(ofTool.Source));
        Assert.Equal(sent ?? "", await ValuesAsync(ofConsole.Source));
    }

    private async Task<string> ValuesAsync(string topic) =>
        string.Concat((await shared.RunAsync("read", topic, "--format", "%s")).Out.Order());
}
