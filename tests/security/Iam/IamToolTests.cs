using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Security;
using Compat.Security.Iam;
using Compat.Tools.Tests;
using static Compat.Security.Tests.Iam.IamLogins;

namespace Compat.Security.Tests.Iam;

public class IamToolTests
{
    private const string Python = "/usr/bin/python3";
    private const string Package = "software.amazon.msk.auth.iam";
    private const string Advice = "aws configure export-credentials --format env";

    private const string MskProperties = $"""
        sasl.mechanism=AWS_MSK_IAM
        sasl.client.callback.handler.class={Package}.IAMClientCallbackHandler
        sasl.jaas.config={Package}.IAMLoginModule required;
        """;

    private const string BearerProperties = $"""
        sasl.mechanism=OAUTHBEARER
        sasl.login.callback.handler.class={Package}.IAMOAuthBearerLoginCallbackHandler
        sasl.client.callback.handler.class={Package}.IAMOAuthBearerLoginCallbackHandler
        sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;
        """;

    [Theory]
    [InlineData(MskProperties)]
    [InlineData(BearerProperties)]
    public async Task A_tool_logs_in_with_the_properties_of_AWS_and_gives_no_warning(string properties) =>
        Assert.Contains("Created topic", (await CreateTopicAsync(properties)).Succeeded());

    [Theory]
    [InlineData("awsRoleArn")]
    [InlineData("awsProfileName")]
    public async Task Another_source_of_credentials_is_refused_with_advice(string option) =>
        AssertFails($"{option} is not supported.*{Advice}", await CreateTopicAsync(BearerProperties.Replace(";", $" {option}=\"other\";")));

    [Theory]
    [InlineData("AWS_ACCESS_KEY_ID", "", Advice)]
    [InlineData("AWS_SECRET_ACCESS_KEY", "wrong-pw", "refused the IAM login.*Access denied")]
    [InlineData("AWS_DEFAULT_REGION", "", "set AWS_REGION")]
    public async Task A_missing_or_wrong_variable_is_explained(string variable, string value, string pattern) =>
        AssertFails(pattern, await CreateTopicAsync(MskProperties, variables => variables[variable] = value));

    // The host names are only signed. Nothing connects to them.
    [Theory]
    [Trait("Needs", "Time")]
    [InlineData(Msk, "localhost", "eu-west-1")]
    [InlineData(Msk, "b-1.shop.kafka.cn-north-1.amazonaws.com.cn", "cn-north-1")]
    [InlineData(Msk, "b-1.shop.kafka.us-west-2.api.aws", "us-west-2")]
    [InlineData(Msk, "shop-lb-1.us-gov-west-1.elb.amazonaws.com", "us-gov-west-1")]
    [InlineData(Msk, "ec2-192-0-2-1.compute-1.amazonaws.com", "eu-west-1")]
    [InlineData(Bearer, "b-1.shop.kafka.us-east-2.amazonaws.com", "us-east-2")]
    public async Task Botocore_confirms_the_signature(string mechanism, string host, string region)
    {
        Programs.Require(Python);
        var variables = new Dictionary<string, string>
        {
            ["AWS_ACCESS_KEY_ID"] = "app",
            ["AWS_SECRET_ACCESS_KEY"] = "secret",
            ["AWS_SESSION_TOKEN"] = "a+b/c=",
            ["AWS_REGION"] = "eu-west-1",
            ["AWS_DEFAULT_REGION"] = "eu-west-2",
            ["AWS_EC2_METADATA_DISABLED"] = "true",
        };
        byte[] login = new IamSigner(null, variables.GetValueOrDefault, TimeProvider.System).CreateMessage(mechanism, host);
        string script = Path.Combine(Paths.SourceFolder(), "verify_signature.py");

        var result = (await ChildProcess.RunAsync(Python, [script, region, Convert.ToHexString(login)], variables))!.Value;

        if (result.Error.Contains("No module named 'botocore'"))
        {
            Programs.Missing("botocore", "install python3-botocore");
        }

        Assert.True(result.ExitCode == 0, result.Error);
        Assert.Equal(mechanism == Msk ? host : $"kafka.{region}.amazonaws.com", result.Output);
    }

    private static void AssertFails(string pattern, ToolResult result)
    {
        Assert.Equal(1, result.ExitCode);
        Assert.Matches(pattern, result.Out + result.Error);
        Assert.DoesNotContain("-pw", result.Out + result.Error);
    }

    private static async Task<ToolResult> CreateTopicAsync(string properties, Action<Dictionary<string, string>>? change = null)
    {
        await using BrokerFixture broker = await SaslBroker.StartAsync("sasl.aws.iam.enable=true");
        using var call = new ToolCall
        {
            Files = { ["iam.properties"] = $"security.protocol=SASL_PLAINTEXT\n{properties}" },
            Variables = { ["AWS_ACCESS_KEY_ID"] = "alice", ["AWS_SECRET_ACCESS_KEY"] = "alice-pw", ["AWS_DEFAULT_REGION"] = "us-east-1" },
        };
        change?.Invoke(call.Variables);
        return await call.StartAsync(
            "topics", "--bootstrap-server", $"{broker.EndPoint}", "--command-config", "iam.properties", "--create", "--topic", "orders");
    }
}
