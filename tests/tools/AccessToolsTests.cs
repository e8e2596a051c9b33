using System.Text.Json;
using Compat.Testing;

namespace Compat.Tools.Tests;

public sealed class AccessToolsTests(SharedKafka shared, AccessToolsTests.SecuredKafka secured) : IClassFixture<AccessToolsTests.SecuredKafka>
{
    [Fact]
    public async Task Add_creates_the_missing_rules_of_more_topics_than_one_request_takes()
    {
        const string Add = "--add --allow-principal User:many --operation Read";
        string topics = string.Join(' ', Enumerable.Range(0, 2_500).Select(index => $"--topic many-{index}"));
        (await Acls($"{Add} --topic many-7")).Succeeded();

        string[] lines = (await Acls($"{Add} {topics}")).Succeeded().Split('\n');

        Assert.Contains("name=many-7,", Assert.Single(lines, line => line.EndsWith("already exists.", StringComparison.Ordinal)));
        using var json = JsonDocument.Parse((await Acls("--list --principal User:many --output json")).Succeeded());
        Assert.Equal(2_500, json.RootElement.GetArrayLength());
    }

    [Fact]
    public async Task Rules_are_added_once_listed_and_removed()
    {
        const string Resource = "ResourcePattern(resourceType=TOPIC, name=ord, patternType=PREFIXED)", Options = "--topic ord --resource-pattern-type prefixed";
        const string Read = "(principal=User:ann, host=*, operation=READ, permissionType=ALLOW)", Deny = "(principal=User:eve, host=127.0.0.7, operation=READ, permissionType=DENY)";

        Assert.Equal($"Adding ACLs for resource `{Resource}`: \n \t{Read}\n\n", (await Acls($"--add --allow-principal User:ann --operation read {Options}")).Succeeded());
        Assert.Equal(
            $"Acl (pattern={Resource}, entry={Read}) already exists.\nAdding ACLs for resource `{Resource}`: \n \t{Deny}\n\n",
            (await Acls($"--add --allow-principal User:ann --deny-principal User:eve --deny-host 127.0.0.7 --operation Read {Options}")).Succeeded());
        Assert.Equal($"Current ACLs for resource `{Resource}`:\n\t{Read}\n\t{Deny}\n\n", (await Acls("--list --topic orders --resource-pattern-type match")).Succeeded());
        Assert.Equal("", (await Acls($"--remove --allow-principal User:ann --operation Read --force {Options}")).Succeeded());
        Assert.Equal(
            $"ACLs for principal `User:ann`\nACLs for principal `User:eve`\nCurrent ACLs for resource `{Resource}`:\n\t{Deny}\n\n",
            (await Acls("--list --principal User:ann --principal User:eve")).Succeeded());
    }

    [Fact]
    public async Task A_name_cannot_control_the_terminal()
    {
        (await Acls("--add --allow-principal User:a\nb\u001b[2J --delegation-token odd")).Succeeded();

        Assert.Contains("\t(principal=User:a\\nb\\x1B[2J, host", (await secured.RunAsync("acls", "--list --delegation-token odd", isTerminal: true)).Succeeded());
    }

    [Fact]
    public async Task The_roles_expand_to_their_operations()
    {
        (await Acls("--add --allow-principal User:ben --producer --idempotent --consumer --topic t --group g --transactional-id x")).Succeeded();

        using var json = JsonDocument.Parse((await Acls("--list --principal User:ben --output json")).Succeeded());
        Assert.Equal(
            "kafka-cluster:IDEMPOTENT_WRITE g:READ t:CREATE t:DESCRIBE t:READ t:WRITE x:DESCRIBE x:WRITE",
            string.Join(' ', json.RootElement.EnumerateArray().Select(rule => $"{rule.GetProperty("name")}:{rule.GetProperty("operation")}")));
    }

    [Theory]
    [InlineData(true, "y\n", 0, false)]
    [InlineData(true, "n\n", 0, true)]
    [InlineData(false, "y\n", 1, true)]
    public async Task Removal_without_force_needs_a_yes_on_a_terminal(bool isTerminal, string answer, int exitCode, bool remains)
    {
        string group = Names.Unique("readers");
        (await Acls($"--add --allow-principal User:cy --group {group}")).Succeeded();

        ToolResult result = await secured.RunAsync("acls", $"--remove --group {group}", isTerminal, answer);

        Assert.StartsWith("Are you sure you want to delete all ACLs for resource filter", result.Out);
        Assert.Equal((exitCode, remains), (result.ExitCode, (await Acls($"--list --group {group}")).Succeeded().Length > 0));
    }

    [Theory]
    [InlineData("--add --topic t", "You must specify one of: --allow-principal, --deny-principal when trying to add ACLs.")]
    [InlineData("--remove --force", "You must provide at least one resource: ")]
    [InlineData("--add --allow-principal User:a --operation Write --group g", "ResourceType GROUP only supports operations [")]
    [InlineData("--add --allow-principal User:a --operation Fly --topic t", "ResourceType TOPIC only supports operations [")]
    [InlineData("--add --allow-principal User:a --consumer --group g", "With --consumer you must specify a --topic and a --group")]
    [InlineData("--add --allow-principal User:a --topic t --resource-pattern-type match", "A '--resource-pattern-type' value of 'MATCH' is not valid when adding acls.")]
    public async Task Wrong_use_has_kafkas_message(string arguments, string message)
    {
        ToolResult result = await Acls(arguments);

        Assert.Equal((1, ""), (result.ExitCode, result.Out));
        Assert.StartsWith(message, result.Error);
    }

    [Fact]
    public async Task A_cluster_without_an_authorizer_is_reported_on_stdout()
    {
        ToolResult result = await shared.RunAsync("acls", "--list");

        Assert.Equal((1, ""), (result.ExitCode, result.Error));
        Assert.StartsWith("Error while executing ACL command: org.apache.kafka.common.errors.SecurityDisabledException: ", result.Out);
    }

    [Fact]
    public async Task A_token_is_created_described_renewed_and_expired()
    {
        string[] lines = (await Tokens("--create --max-life-time-period -1 --renewer-principal User:bob")).Succeeded().Split('\n');
        string[] cells = lines[5].Split(' ', StringSplitOptions.RemoveEmptyEntries);

        Assert.Equal(["Calling create token operation with renewers :[User:bob] , max-life-time-period :-1", $"Created delegation token with tokenId : {cells[0]}", ""], lines[..3]);
        Assert.Equal(["User:admin", "User:admin", "[User:bob]"], cells[2..5]);
        Assert.Equal($"Calling describe token operation for current user.\nTotal number of tokens : 1\n{lines[3]}\n\n{lines[5]}\n", (await Tokens("--describe")).Succeeded());
        Assert.Matches(@"Completed renew operation. New expiry date : \d{4}-\d\d-\d\dT\d\d:\d\d\n", (await Tokens($"--renew --renew-time-period 60000 --hmac {cells[1]}")).Succeeded());
        (await Tokens($"--expire --expiry-time-period -1 --hmac {cells[1]}")).Succeeded();
        Assert.EndsWith("Delegation Token is not found on server.\n", (await Tokens($"--renew --renew-time-period -1 --hmac {cells[1]}")).Error);
        Assert.Equal("Missing required argument \"[max-life-time-period]\"", (await Tokens("--create")).FirstErrorLine);

        Task<ToolResult> Tokens(string arguments) => secured.RunAsync("delegation-tokens", arguments);
    }

    private Task<ToolResult> Acls(string arguments) => secured.RunAsync("acls", arguments);

    /// <summary>A broker with SASL, an authorizer and delegation tokens.</summary>
    public sealed class SecuredKafka : IAsyncLifetime
    {
        private const string Module = "org.apache.kafka.common.security.plain.PlainLoginModule required";

        private TestKafka _kafka = null!;

        public async Task<ToolResult> RunAsync(string tool, string arguments, bool isTerminal = false, string input = "")
        {
            using var call = new ToolCall { IsTerminal = isTerminal, Input = input };
            call.Files["admin"] = $"security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config={Module} username=\"admin\" password=\"pw\";";
            return await call.StartAsync(tool, ["--bootstrap-server", _kafka.BootstrapServers, "--command-config", "admin", .. arguments.Split(' ')]);
        }

        public async ValueTask InitializeAsync() => _kafka = await TestKafka.StartAsync(new TestKafkaOptions
        {
            Settings = new Dictionary<string, string>
            {
                ["listeners"] = "SASL_PLAINTEXT://localhost:0",
                ["inter.broker.listener.name"] = "SASL_PLAINTEXT",
                ["sasl.enabled.mechanisms"] = "PLAIN",
                ["sasl.jaas.config"] = $"{Module} user_admin=\"pw\";",
                ["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                ["super.users"] = "User:admin",
                ["delegation.token.secret.key"] = "key",
            },
        });

        public ValueTask DisposeAsync() => _kafka.DisposeAsync();
    }
}
