using static Compat.Checking.Tests.Program.CheckCall;

namespace Compat.Checking.Tests.Program;

// The runs mostly wait, and separate classes run in parallel.
[Trait("Needs", "Time")]
public sealed class BugTests
{
    [Theory]
    [InlineData("commits-first", "kill-after-commit", "lost", "StoreOffset")]
    [InlineData("commits-too-low", "restart", "duplicated", "plus 1")]
    [InlineData("rejects-null", "poison", "stuck", "null keys and values")]
    [InlineData("isolation.level=read_uncommitted", "aborted-input", "duplicated", "ReadCommitted")]
    [InlineData("transactions offsets-outside", "kill-before-commit", "duplicated", "Send the offsets")]
    public async Task Worker_with_a_bug_gets_its_verdict_and_fix(string traits, string scenario, string verdict, string fix)
    {
        using var check = new CheckCall();
        string[] options = verdict is "lost" or "stuck" ? ["--settle", "10s"] : ["--exactly-once"];
        await check.RunAsync(1, [.. Only(scenario), .. options, .. Worker(traits.Split(' '))]);
        check.AssertFinding(scenario, verdict, fix);
    }
}

[Trait("Needs", "Time")]
public sealed class GroupTypeTests
{
    [Fact]
    public async Task Transactional_worker_in_a_consumer_protocol_group_passes_with_exactly_once()
    {
        using var check = new CheckCall();
        string[] scenarios = Only("kill-before-commit", "rebalance", "evicted");
        await check.RunAsync(0, [.. scenarios, "--exactly-once", .. Worker("transactions", "group.protocol=consumer")]);
        Assert.Contains("group billing (consumer), transactions", check.Output);
    }

    [Fact]
    public async Task Worker_whose_topic_has_one_replica_is_judged_in_a_failover()
    {
        using var check = new CheckCall();
        await check.RunAsync(0, [.. Only("leader-failover"), .. Worker("one-replica")]);
    }

    [Fact]
    public async Task Share_consumer_that_retries_failed_records_passes()
    {
        using var check = new CheckCall();
        await check.RunAsync(0, [.. Only("kill-before-commit", "output-refused", "rebalance"), .. Worker("share")]);
        check.AssertFinding("kill-before-commit", "duplicated", "idempotent");
    }

    [Fact]
    public async Task Share_consumer_that_accepts_failed_records_loses_them()
    {
        using var check = new CheckCall();
        await check.RunAsync(1, [.. Only("output-refused"), "--settle", "10s", .. Worker("share", "swallows-errors")]);
        check.AssertFinding("output-refused", "lost", "release it after an error");
        Assert.Contains("failed with POLICY_VIOLATION", check.Output);
    }
}

[Trait("Needs", "Time")]
public sealed class ResultsTests
{
    private static readonly string[] Database =
    [
        "--env", "DB={dir}/db", "--env", "TABLE={dir}/db/rows", "--reset", "mkdir \"$DB\"", "--results", "cat \"$TABLE\"",
        "--outage", "mv \"$DB\" \"$DB.off\"; sleep 5; mv \"$DB.off\" \"$DB\"", "--scenario", "outage",
    ];

    [Fact]
    public async Task Worker_that_swallows_errors_loses_records_in_an_outage()
    {
        using var check = new CheckCall();
        await check.RunAsync(1, [.. Database, .. Only("kill-in-outage"), "--settle", "10s", .. Worker("swallows-errors")]);
        check.AssertFinding("outage", "lost", "Retry until");
        check.AssertFinding("kill-in-outage", "lost", "Retry until");
    }

    [Fact]
    public async Task Worker_that_exits_throughout_an_outage_is_not_stuck()
    {
        using var check = new CheckCall();
        await check.RunAsync(0, [.. Database, .. Worker()]);
    }

    [Fact]
    public async Task Worker_that_exits_until_a_slow_database_is_back_is_not_stuck()
    {
        const string Outage = """mv "$DB" "$DB.off"; sleep 2; { sleep 12; mv "$DB.off" "$DB"; } &""";
        using var check = new CheckCall();
        await check.RunAsync(0, [.. Database.TakeWhile(word => word != "--outage"), "--outage", Outage, .. Only("outage"), .. Worker()]);
    }

    [Fact]
    public async Task Failing_results_command_is_not_judged()
    {
        using var check = new CheckCall();
        await check.RunAsync(2, ["--results", "echo no such table >&2; exit 3", .. Worker()]);
        Assert.Contains("--results exited with 3. no such table", check.Output);
    }
}

public sealed class RegistryFormatTests
{
    private const string AvroSample = """{"valueSubject": "orders-value", "value": {"id": {number}}}""";

    [Fact]
    [Trait("Needs", "Time")]
    public async Task Avro_inputs_are_encoded_and_their_numeric_ids_are_found_in_avro_outputs()
    {
        using var check = new CheckCall { Samples = """{"id": {number}}""" };
        await check.RunAsync(0, [.. Only("kill-before-output", "kill-before-commit"), .. Worker("avro")]);
        check.AssertFinding("kill-before-commit", "duplicated", "idempotent");
    }

    [Theory]
    [Trait("Needs", "Time")]
    [InlineData("orders.avsc", """{"type": "record", "name": "Order", "fields": [{"name": "id", "type": "long"}]}""", 5)]
    [InlineData("orders.proto", """syntax = "proto3"; message Order { int64 id = 1; }""", 6)]
    public async Task Numeric_ids_are_found_in_values_without_a_schema_id(string file, string schema, int size)
    {
        using var check = new CheckCall { Samples = """{"id": {number}}""" };
        File.WriteAllText(check.PathOf(file), schema);
        string[] format = ["--from", check.PathOf(file), "--value-format", "unprefixed", "--env", $"VALUE_SIZE={size}"];
        await check.RunAsync(0, [.. Only("no-faults"), .. format, .. Worker()]);
        Assert.Contains("45 had 1 output in invoices", check.Output);
    }

    [Fact]
    [Trait("Needs", "NativeBinary")]
    public async Task Native_binary_finds_a_duplicate_in_avro_outputs()
    {
        string? binary = Environment.GetEnvironmentVariable("COMPAT_NATIVE_BINARY");
        Assert.SkipWhen(binary is null, "COMPAT_NATIVE_BINARY is not set.");
        using var check = new CheckCall { Samples = AvroSample, Binary = binary! };
        await check.RunAsync(1, [.. Only("kill-before-commit"), "--exactly-once", .. Worker("avro")]);
        check.AssertFinding("kill-before-commit", "duplicated", "idempotent");
    }
}
