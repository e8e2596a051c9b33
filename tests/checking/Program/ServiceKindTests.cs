using System.Net;
using System.Net.Sockets;
using static Compat.Checking.Tests.Program.CheckCall;

namespace Compat.Checking.Tests.Program;

// The runs mostly wait, and separate classes run in parallel.
[Trait("Needs", "Time")]
public sealed class SinkTests
{
    private static readonly string[] Table = ["--env", "TABLE={dir}/rows", "--results", "cat \"$TABLE\"", "--settle", "10s"];

    [Fact]
    public async Task Sink_with_automatic_commits_is_killed_during_its_work()
    {
        using var check = new CheckCall();
        await check.RunAsync(1, [.. Only("kill-after-commit"), .. Table, .. Worker("enable.auto.commit=true", "writes-later")]);
        check.AssertFinding("kill-after-commit", "lost", "StoreOffset");
    }

    [Fact]
    public async Task Sink_that_works_out_of_order_is_killed_at_the_commit_that_passes_a_record()
    {
        using var check = new CheckCall();
        await check.RunAsync(1, [.. Only("kill-after-commit"), .. Table, .. Worker("swaps")]);
        check.AssertFinding("kill-after-commit", "lost", "StoreOffset");
    }

    [Fact]
    public async Task Start_at_the_end_loses_records_only_in_a_new_group()
    {
        using var check = new CheckCall();
        string[] worker = Worker("auto.offset.reset=latest", "enable.auto.commit=true", "auto.commit.interval.ms=3000", "no-commit-calls");
        await check.RunAsync(1, [.. Only("kill-before-commit", "new-group"), .. Table, .. worker]);
        check.AssertFinding("new-group", "lost", "Earliest");
        Assert.Matches("kill-before-commit +passed", check.Output);
    }
}

[Trait("Needs", "Time")]
public sealed class SameTopicTests
{
    private static readonly string[] Options = ["--output", "orders", "--count", "21", "--settle", "5s"];

    [Fact]
    public async Task Answers_in_the_input_topic_are_counted_without_the_inputs()
    {
        using var check = new CheckCall();
        await check.RunAsync(0, [.. Only("no-faults"), .. Options, .. Worker("answers-in-orders")]);
        Assert.Contains("21 had 1 output in orders", check.Output);
    }

    [Fact]
    [Trait("Runs", "Weekly")]
    public async Task Lost_answer_in_the_input_topic_is_found()
    {
        using var check = new CheckCall();
        await check.RunAsync(1, [.. Only("kill-after-commit"), .. Options, .. Worker("answers-in-orders", "commits-first")]);
        check.AssertFinding("kill-after-commit", "lost", "StoreOffset");
    }
}

[Trait("Needs", "Time")]
public sealed class StateCommandTests
{
    [Theory]
    [InlineData("sort -u \"$TABLE\"", 0, "same state of 45 lines")]
    [InlineData("grep -c . \"$TABLE\"", 1, "has \"46\", where the first run had \"45\"")]
    [InlineData("wc -l \"$TABLE\"", 2, "second run without faults was different")]
    public async Task State_is_compared_with_two_runs_without_faults(string command, int exitCode, string text)
    {
        using var check = new CheckCall();
        string[] state = ["--env", "TABLE={dir}/rows", "--state", command];
        string[] settle = exitCode == 1 ? ["--settle", "10s"] : [];
        await check.RunAsync(exitCode, [.. Only("kill-before-commit"), .. state, .. settle, .. Worker()]);
        Assert.Contains(text, check.Output);
    }
}

[Trait("Needs", "Time")]
public sealed class RequestTests
{
    [Fact]
    public async Task Worker_that_gives_up_after_ten_http_requests_loses_records_only_in_a_long_refusal()
    {
        using var check = new CheckCall();
        string[] options = [.. Only("output-refused", "output-down"), "--env", "TARGET={http}/invoices", "--settle", "10s"];
        await check.RunAsync(1, [.. options, .. Worker("swallows-errors")]);
        check.AssertFinding("output-down", "lost", "status");
        Assert.Matches("output-refused +passed", check.Output);
    }

    [Fact]
    public async Task Service_that_forgets_its_queue_at_a_restart_loses_accepted_requests()
    {
        const string Send = """test -d "$QUEUE" && cat >"$QUEUE.$$" && mv "$QUEUE.$$" "$QUEUE" """;
        using var check = new CheckCall();
        await check.RunAsync(1, [.. Only("kill-before-output"), "--env", "QUEUE={dir}/in", "--send", Send, "--settle", "5s", .. Worker()]);
        check.AssertFinding("kill-before-output", "lost", "outbox");
    }

    [Fact]
    public async Task Own_consumer_of_a_service_is_killed_at_its_commits()
    {
        const string Send = """test -d "$INTAKE" && cat >"$INTAKE.$$" && mv "$INTAKE.$$" "$INTAKE" """;
        using var check = new CheckCall();
        string[] options = ["--env", "INTAKE={dir}/in", "--send", Send, "--output", "orders", "--output", "invoices", "--settle", "5s"];
        await check.RunAsync(1, [.. Only("kill-after-commit"), .. options, .. Worker("durable", "commits-first")]);
        check.AssertFinding("kill-after-commit", "lost", "StoreOffset");
    }

    [Fact]
    public async Task Address_at_which_another_process_listens_is_refused()
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        using var check = new CheckCall();
        await check.RunAsync(2, ["--post", $"http://{other.LocalEndpoint}/orders", "--", "sleep", "600"]);
        Assert.Contains("Another process listens", check.Output);
    }
}

[Trait("Needs", "Time")]
public sealed class SlowRecoveryTests
{
    [Fact]
    public async Task Worker_whose_back_off_exceeds_the_settling_time_is_not_stuck()
    {
        using var check = new CheckCall();
        await check.RunAsync(0, [.. Only("output-refused"), .. Worker("backs-off")]);
    }
}

[Trait("Needs", "Time")]
public sealed class AimedFaultTests
{
    [Theory]
    [InlineData("swaps", "kill-before-output", "0 outputs in invoices")]
    [InlineData("unchecked-shipments", "output-refused", "0 outputs in shipments")]
    [InlineData("unchecked-invoices", "output-refused", "1 output in invoices, and had 2")]
    public async Task Fault_finds_the_one_unsafe_output(string trait, string scenario, string evidence)
    {
        using var check = new CheckCall();
        await check.RunAsync(1, [.. Only(scenario), "--settle", "5s", .. Worker(trait)]);
        Assert.Contains(evidence, check.Output);
    }
}
