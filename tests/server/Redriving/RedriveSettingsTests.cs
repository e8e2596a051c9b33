using Compat.Brokers.Tests.Hosting;

namespace Compat.Server.Tests.Redriving;

/// <summary>How <c>compat redrive</c> reads its <c>--command-config</c> file.</summary>
public sealed class RedriveSettingsTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    private string SettingsFile => Path.Combine(_directory.Path, "client.properties");

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task The_last_value_of_a_repeated_setting_applies()
    {
        await File.WriteAllTextAsync(SettingsFile, "security.protocol=SSL\nsecurity.protocol=PLAINTEXT\n");

        Assert.Contains("there is no topic nowhere", await RedriveAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_missing_file_is_reported_with_its_option() =>
        Assert.StartsWith("compat: --command-config", await RedriveAsync(), StringComparison.Ordinal);

    private async Task<string> RedriveAsync()
    {
        await using BrokerFixture fixture = await BrokerFixture.StartAsync();
        using var output = new StringWriter();
        Assert.Equal(1, await BrokerProcess.RunAsync(["redrive", "nowhere", "--bootstrap-server", fixture.Broker.BootstrapServers, "--command-config", SettingsFile], output, output));
        return output.ToString();
    }
}
