namespace Compat.Testing.Tests;

public class HiddenListenerTests
{
    [Fact]
    public async Task The_console_lists_only_the_listeners_of_clients()
    {
        var settings = new Dictionary<string, string> { ["listeners"] = "PLAINTEXT://localhost:0" };
        await using TestKafka kafka = await TestKafka.StartAsync(new() { Brokers = 3, Settings = settings });
        using var http = new HttpClient();

        string brokers = await http.GetStringAsync($"{kafka.ConsoleUrl}/api/v1/brokers");

        Assert.Contains("PLAINTEXT", brokers);
        Assert.DoesNotContain("IN_MEMORY", brokers);
    }
}
