using static Compat.Checking.Tests.Program.CheckCall;

namespace Compat.Checking.Tests.Program;

[Trait("Needs", "Time")]
public sealed class CheckoutSampleTests : IDisposable
{
    private readonly HeldPorts _ports = new(1);

    private static string Requests => File.ReadAllText(Path.Combine(Paths.Repository, "samples", "checkout", "requests.jsonl"));

    [Fact]
    public async Task Service_that_writes_the_row_and_then_the_event_is_inconsistent_after_a_crash()
    {
        using var check = new CheckCall { Samples = Requests };
        await check.RunAsync(1, [.. Only("kill-before-output"), "--settle", "5s", .. Service()]);
        check.AssertFinding("kill-before-output", "inconsistent", "outbox");
    }

    [Fact]
    public async Task Service_with_an_outbox_passes_every_scenario()
    {
        using var check = new CheckCall { Samples = Requests };
        await check.RunAsync(0, [.. Service(), "corrected"]);
        Assert.Matches("kill-before-output +passed", check.Output);
        Assert.Contains("Client: Confluent.Kafka", check.Output);
    }

    public void Dispose() => _ports.Dispose();

    private string[] Service()
    {
        Programs.Require("sqlite3");
        string url = $"http://127.0.0.1:{_ports[0]}";
        return
        [
            "--post", $"{url}/orders", "--env", $"ASPNETCORE_URLS={url}", "--env", "DATABASE={dir}/checkout.db",
            "--results", "sqlite3 \"$DATABASE\" 'select id from orders'", "--", "dotnet", Path.Combine(Paths.Output, "Checkout.dll"),
        ];
    }
}
