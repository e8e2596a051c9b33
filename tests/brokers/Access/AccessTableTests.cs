using System.Collections;
using System.Reflection;
using Compat.Brokers.Requests;
using Compat.Brokers.Tests.Transport;
using Compat.Wire;

namespace Compat.Brokers.Tests.Access;

/// <summary>Asks every API with and without each right, and holds the answers against those of Apache Kafka.</summary>
public class AccessTableTests
{
    // Answered otherwise, and why.
    private static readonly ApiKey[] OwnWays =
    [
        // Kafka does not answer those that lack the right, and their connection is dead.
        ApiKey.DescribeUserScramCredentials,
    ];

    // Without permission, these APIs omit entries from the response or serve only the caller's own tokens.
    private static readonly ApiKey[] NeverRefused =
    [
        ApiKey.ListGroups, ApiKey.ListTransactions, ApiKey.DescribeLogDirs, ApiKey.DescribeCluster,
        ApiKey.CreateDelegationToken, ApiKey.DescribeDelegationToken,
    ];

    private static readonly MethodInfo Ask = typeof(TestClient).GetMethod(nameof(TestClient.AskAsync))!;

    [Fact]
    [Trait("Needs", "Recordings")]
    public async Task Without_any_right_every_version_is_refused_as_by_Kafka()
    {
        await using EchoBroker broker = await EchoBroker.StartAsync();
        List<string> wrong = [];
        foreach (string[] row in Read(broker, "authorization-by-version.tsv"))
        {
            ApiKey key = AccessTable.Parse<ApiKey>(row[0]);
            short[] versions = [.. row[2].Split('-').Select(short.Parse)];
            for (short version = versions[0]; version <= versions[^1] && row[3] != AccessTable.NoDifference; version++)
            {
                object response = await AskAsync(broker, key, version, row[1]);
                if (!AccessTable.Says(response, row[3], row[4]))
                {
                    wrong.Add($"{row[1]} v{version}: {row[3]} is not {row[4]} {response as string}");
                }
            }
        }

        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
    }

    [Fact]
    [Trait("Needs", "Recordings")]
    public async Task Each_right_opens_what_it_opens_in_Kafka()
    {
        await using EchoBroker broker = await EchoBroker.StartAsync();
        List<string> wrong = [];
        IEnumerable<string[]> rows = Read(broker, "authorization.tsv").Where(row => row[5] != AccessTable.NoDifference);

        // The handler of ShareFetch refuses topics itself, and this broker has no handlers. ShareAnswerTests covers that refusal.
        rows = rows.Where(row => (row[0], row[5]) != ("SHARE_FETCH", "topic"));
        foreach (IGrouping<(string Type, string Operation), string[]> right in rows.GroupBy(row => (row[5], row[6])))
        {
            AclResourceType type = AccessTable.Parse<AclResourceType>(right.Key.Type);
            AclOperation operation = AccessTable.Parse<AclOperation>(right.Key.Operation);
            await broker.SetRulesAsync((type, operation, true));
            await CheckAsync(right, column: 7, "only with");
            await broker.SetRulesAsync([.. Enum.GetValues<AclResourceType>().Where(each => (int)each > 1).Select(each => (each, (AclOperation)2, true)), (type, operation, false)]);
            await CheckAsync(right, column: 8, "without");
        }

        Assert.True(wrong.Count == 0, string.Join('\n', wrong));

        async Task CheckAsync(IGrouping<(string Type, string Operation), string[]> right, int column, string how)
        {
            foreach (string[] row in right.Where(row => row[column] != AccessTable.NoDifference))
            {
                object response = await AskAsync(broker, AccessTable.Parse<ApiKey>(row[0]), short.Parse(row[1]), row[2]);
                if (!AccessTable.Says(response, row[3], row[column]))
                {
                    wrong.Add($"{row[2]} v{row[1]} {how} {right.Key.Operation} on {right.Key.Type}: {row[3]} is not {row[column]} {response as string}");
                }
            }
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Every_API_that_needs_rights_is_behind_a_check(bool isController)
    {
        await using EchoBroker broker = await EchoBroker.StartAsync(isController);
        Assert.All(broker.Handlers.All, handler => Assert.True(
            handler is IFrontHandler || ApiCatalog.Get(handler.Key).Permissions.IsEmpty || OwnWays.Contains(handler.Key), $"{handler.Key} is open to everybody"));
    }

    [Fact]
    public async Task Every_version_is_refused_without_ACLs_and_served_with_the_permissions_of_its_schema_page()
    {
        await using EchoBroker broker = await EchoBroker.StartAsync();
        List<string> wrong = [];
        foreach (ApiHandler handler in broker.Handlers.All)
        {
            Permission[] permissions = [.. ApiCatalog.Get(handler.Key).Permissions];
            if (permissions.Length == 0 || OwnWays.Contains(handler.Key) || NeverRefused.Contains(handler.Key))
            {
                continue;
            }

            await broker.SetRulesAsync();
            await CheckAsync(handler, isRefused: true);
            await broker.SetRulesAsync([.. permissions.Select(permission => (permission.Resource, permission.Operation, true))]);
            await CheckAsync(handler, isRefused: false);
        }

        Assert.True(wrong.Count == 0, string.Join('\n', wrong));

        async Task CheckAsync(ApiHandler handler, bool isRefused)
        {
            string variant = handler.Key switch
            {
                ApiKey.DescribeConfigs or ApiKey.AlterConfigs or ApiKey.IncrementalAlterConfigs => "configs, topic",
                ApiKey.DeleteTopics => "delete topic",
                _ => "",
            };
            for (short version = handler.MinVersion; version <= handler.MaxVersion; version++)
            {
                object response = await AskAsync(broker, handler.Key, version, variant);
                if (response is string || HasAuthorizationError(response) != isRefused)
                {
                    wrong.Add($"{handler.Key} v{version} is not {(isRefused ? "refused" : "served")} {response as string}");
                }
            }
        }
    }

    [Theory]
    [InlineData(ApiKey.Produce, 9, "", new[] { AclResourceType.Topic, AclResourceType.TransactionalId })]
    [InlineData(ApiKey.OffsetCommit, 9, "", new[] { AclResourceType.Group, AclResourceType.Topic })]
    [InlineData(ApiKey.OffsetCommit, 10, "", new[] { AclResourceType.Group, AclResourceType.Topic })]
    [InlineData(ApiKey.OffsetFetch, 7, "", new[] { AclResourceType.Group, AclResourceType.Topic })]
    [InlineData(ApiKey.OffsetFetch, 10, "", new[] { AclResourceType.Group, AclResourceType.Topic })]
    [InlineData(ApiKey.OffsetDelete, 0, "", new[] { AclResourceType.Group, AclResourceType.Topic })]
    [InlineData(ApiKey.InitProducerId, 4, "", new[] { AclResourceType.TransactionalId })]
    [InlineData(ApiKey.AddPartitionsToTxn, 3, "", new[] { AclResourceType.TransactionalId, AclResourceType.Topic })]
    [InlineData(ApiKey.AddPartitionsToTxn, 4, "", new[] { AclResourceType.Cluster })]
    [InlineData(ApiKey.AddOffsetsToTxn, 3, "", new[] { AclResourceType.TransactionalId, AclResourceType.Group })]
    [InlineData(ApiKey.TxnOffsetCommit, 3, "", new[] { AclResourceType.TransactionalId, AclResourceType.Group, AclResourceType.Topic })]
    [InlineData(ApiKey.TxnOffsetCommit, 6, "", new[] { AclResourceType.TransactionalId, AclResourceType.Group, AclResourceType.Topic })]
    [InlineData(ApiKey.ConsumerGroupHeartbeat, 1, "", new[] { AclResourceType.Group, AclResourceType.Topic })]
    [InlineData(ApiKey.ShareGroupHeartbeat, 1, "", new[] { AclResourceType.Group, AclResourceType.Topic })]
    [InlineData(ApiKey.StreamsGroupHeartbeat, 0, "", new[] { AclResourceType.Group, AclResourceType.Topic })]
    [InlineData(ApiKey.ShareGroupDescribe, 1, "", new[] { AclResourceType.Group, AclResourceType.Topic })]
    [InlineData(ApiKey.StreamsGroupDescribe, 0, "", new[] { AclResourceType.Group, AclResourceType.Topic })]
    [InlineData(ApiKey.DescribeShareGroupOffsets, 0, "", new[] { AclResourceType.Group, AclResourceType.Topic })]
    [InlineData(ApiKey.AlterShareGroupOffsets, 0, "", new[] { AclResourceType.Group, AclResourceType.Topic })]
    [InlineData(ApiKey.DeleteShareGroupOffsets, 0, "", new[] { AclResourceType.Group, AclResourceType.Topic })]
    [InlineData(ApiKey.ElectLeaders, 2, "", new[] { AclResourceType.Cluster })]
    [InlineData(ApiKey.FindCoordinator, 3, "find coordinator, transaction", new[] { AclResourceType.TransactionalId })]
    [InlineData(ApiKey.FindCoordinator, 6, "find coordinator, share", new[] { AclResourceType.Cluster })]
    [InlineData(ApiKey.DescribeConfigs, 4, "configs, group", new[] { AclResourceType.Group })]
    [InlineData(ApiKey.IncrementalAlterConfigs, 1, "configs, broker", new[] { AclResourceType.Cluster })]
    [InlineData(ApiKey.CreateDelegationToken, 3, "create delegation token for another", new[] { AclResourceType.User })]
    [InlineData(ApiKey.DeleteTopics, 6, "delete topic by id", new[] { AclResourceType.Topic })]
    [InlineData(ApiKey.InitProducerId, 4, "init producer id, idempotent", new[] { AclResourceType.Topic })]
    [InlineData(ApiKey.InitProducerId, 4, "init producer id, idempotent", new[] { AclResourceType.Cluster })]
    public async Task A_request_needs_permission_on_each_of_its_resources(ApiKey key, short version, string variant, AclResourceType[] needed)
    {
        const AclOperation All = (AclOperation)2;
        await using EchoBroker broker = await EchoBroker.StartAsync();
        foreach (AclResourceType denied in needed)
        {
            await broker.SetRulesAsync([.. needed.Select(type => (type, All, type != denied))]);
            Assert.True(HasAuthorizationError(await AskAsync(broker, key, version, variant)), $"served without permission on the {denied}");
        }

        await broker.SetRulesAsync([.. needed.Select(type => (type, All, true))]);
        object response = await AskAsync(broker, key, version, variant);
        Assert.IsNotType<string>(response);
        Assert.False(HasAuthorizationError(response));
    }

    private static bool HasAuthorizationError(object? value) => value switch
    {
        ErrorCode code => code.ToString().EndsWith("AuthorizationFailed", StringComparison.Ordinal),
        null or ValueType => false,
        IList list => list.Cast<object>().Any(HasAuthorizationError),
        _ => value.GetType().Namespace == "Compat.Wire.Messages" && value.GetType()
            .GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Any(property => HasAuthorizationError(property.GetValue(value))),
    };

    private static IEnumerable<string[]> Read(EchoBroker broker, string table) => AccessTable.Read(table)
        .Where(row => AccessTable.Parse<ApiKey>(row[0]) is var key && !OwnWays.Contains(key) && broker.Handlers.Find((short)key) is not null);

    /// <summary>The answer, or a text that says why there is none.</summary>
    private static async Task<object> AskAsync(EchoBroker broker, ApiKey key, short version, string name)
    {
        Type request = typeof(IRequest).Assembly.GetType($"Compat.Wire.Messages.{key}Request", throwOnError: true)!;
        Type response = typeof(IRequest).Assembly.GetType($"Compat.Wire.Messages.{key}Response", throwOnError: true)!;
        object sample = broker.Samples.Make(request, version);
        AccessTable.Adapt((IWireMessage)sample, version, name);
        using TestClient client = await broker.ConnectAsync();
        var asking = (Task)Ask.MakeGenericMethod(request, response).Invoke(client, [sample, version])!;
        try
        {
            await asking;
        }
        catch (InvalidOperationException e)
        {
            return $"{e.Message}\n{broker.Log}";
        }

        return asking.GetType().GetProperty("Result")!.GetValue(asking)!;
    }
}
