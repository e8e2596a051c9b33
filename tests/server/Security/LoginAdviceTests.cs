using Compat.Brokers.Clients;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Security;
using Compat.Tools.Tests;

namespace Compat.Server.Tests.Security;

public sealed class LoginAdviceTests
{
    // The text for a wrong SCRAM password contains the word "mechanism".
    [Theory]
    [InlineData("SASL_PLAINTEXT", "PLAIN", "sasl.jaas.config")]
    [InlineData("SASL_PLAINTEXT", "SCRAM-SHA-256", "sasl.jaas.config")]
    [InlineData("SASL_PLAINTEXT", "SCRAM-SHA-512", "sasl.mechanism")]
    [InlineData("PLAINTEXT", "PLAIN", "security.protocol")]
    public async Task A_refused_login_names_the_setting_to_change(string protocol, string mechanism, string setting)
    {
        await using BrokerFixture fixture = await SaslBroker.StartAsync();
        const string Login = "PlainLoginModule required username=\"alice\" password=\"wrong\";";
        using var call = new ToolCall { Files = { ["client"] = $"security.protocol={protocol}\nsasl.mechanism={mechanism}\nsasl.jaas.config={Login}" } };

        ToolResult result = await call.StartAsync("topics", "--list", "-b", $"localhost:{fixture.Broker.Listeners[0].Port}", "--command-config", "client");

        Assert.Equal(1, result.ExitCode);
        await Eventually.True(() => fixture.Broker.Clients.ReadRequests(new ClientQuery(), withPlain: false)
            .Exists(report => report.Reason == Reasons.Login && report.Setting == setting));
    }
}
