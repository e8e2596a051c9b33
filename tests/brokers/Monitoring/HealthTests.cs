using System.Net;
using Compat.Brokers.Health;
using Compat.Brokers.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Brokers.Tests.Monitoring;

public class HealthTests
{
    [Fact]
    public async Task A_report_is_healthy_when_every_check_passes()
    {
        HealthReport report = await ReportAsync(Check("a", null), Check("b", null));
        Assert.True(report.IsHealthy);
        Assert.Equal("ok   a\nok   b\n", report.Text);
    }

    [Fact]
    public async Task A_report_says_which_check_fails_and_why()
    {
        HealthReport report = await ReportAsync(Check("a", null), Check("b", "it is broken"));
        Assert.False(report.IsHealthy);
        Assert.Equal("ok   a\nFAIL b: it is broken\n", report.Text);
    }

    [Fact]
    public async Task A_check_that_does_not_answer_fails()
    {
        FakeTimeProvider time = new();
        Task<HealthReport> report = HealthReport.MakeAsync([new HealthCheck("hangs", HangAsync)], TimeSpan.FromSeconds(5), time, CancellationToken.None);
        Assert.False(report.IsCompleted);
        time.Advance(TimeSpan.FromSeconds(5));
        Assert.Equal("FAIL hangs: no answer within 5 s\n", (await report).Text);
    }

    [Fact]
    public async Task A_broker_that_serves_is_ready_and_alive()
    {
        await using MonitoredBroker broker = await MonitoredBroker.StartAsync();
        (HttpStatusCode status, string text) = await broker.GetAsync("/health/ready");
        Assert.Equal(HttpStatusCode.OK, status);
        Assert.StartsWith("ok   metadata\nok   log directories\nok   listeners\nok   groups\n", text, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.OK, (await broker.GetAsync("/health/live")).Status);
    }

    [Theory]
    [InlineData("log.flush.interval.ms=1000", "an acknowledged record survives crashes, and power failures (log.flush.interval.messages=1)")]
    [InlineData("log.flush.interval.messages=1000", "but power failures only once it is flushed (log.flush.interval.messages=1000)")]
    [InlineData("log.flush.interval.messages=9223372036854775807", "but a power failure can lose it, because flushes are off")]
    public async Task The_page_and_the_start_line_say_what_an_acknowledgement_promises(string setting, string promise)
    {
        await using MonitoredBroker broker = await MonitoredBroker.StartAsync(setting);

        Assert.Contains(promise, (await broker.GetAsync("/health/ready")).Text, StringComparison.Ordinal);
        Assert.Contains(promise, StartLine.Describe(broker.Broker, TimeSpan.Zero), StringComparison.Ordinal);
    }

    [Fact]
    public void A_broker_that_cannot_write_is_alive_and_not_ready()
    {
        LogDirectoriesCheck check = new(() => [("/data", null)], new ReadOnlyStorage());
        Assert.Equal("/data: read-only file system", check.Run());
    }

    [Fact]
    public void A_directory_that_failed_is_told_with_its_failure()
    {
        LogDirectoriesCheck check = new(() => [("/data", new IOException("input/output error"))], new ReadOnlyStorage());
        Assert.Equal("/data: input/output error", check.Run());
    }

    [Fact]
    public async Task The_health_command_asks_the_page_or_the_listener()
    {
        await using MonitoredBroker broker = await MonitoredBroker.StartAsync();
        string page = $"metrics.port={broker.Broker.MetricsPort}";
        string listener = $"listeners={broker.Broker.Listeners[0]}";
        Assert.Equal((true, "ready"), await CommandAsync(page));
        Assert.Equal((true, "ready"), await CommandAsync(listener));

        using HeldPorts closed = new(1);
        Assert.False((await CommandAsync($"metrics.port={closed[0]}")).IsReady);
        Assert.False((await CommandAsync($"listeners=PLAINTEXT://127.0.0.1:{closed[0]}")).IsReady);
    }

    [Fact]
    public async Task The_health_command_asks_the_listener_with_logins_and_not_the_controller()
    {
        await using MonitoredBroker broker = await MonitoredBroker.StartAsync();
        using HeldPorts closed = new(1);
        Assert.Equal((true, "ready"), await CommandAsync(
            $"listeners=CLIENTS://localhost:{broker.Broker.Listeners[0].Port},CONTROLLER://localhost:{closed[0]}",
            "listener.security.protocol.map=CLIENTS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
            "inter.broker.listener.name=CLIENTS",
            "sasl.enabled.mechanisms=PLAIN",
            "sasl.mechanism.inter.broker.protocol=PLAIN",
            """listener.name.clients.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="a" password="s" user_a="s";"""));
    }

    [Fact]
    public async Task The_health_command_cannot_guess_a_free_port()
    {
        (bool isReady, string text) = await CommandAsync("listeners=PLAINTEXT://localhost:0");
        Assert.False(isReady);
        Assert.Contains("metrics.port", text, StringComparison.Ordinal);
    }

    private static async Task<(bool IsReady, string Text)> CommandAsync(params string[] settings)
    {
        using StringWriter output = new();
        bool isReady = await HealthCommand.RunAsync(Configuration.TestConfig.Load(settings), output, SteadyClock.Shared);
        return (isReady, output.ToString().Trim());
    }

    private static Task<HealthReport> ReportAsync(params HealthCheck[] checks) =>
        HealthReport.MakeAsync(checks, TimeSpan.FromSeconds(5), SteadyClock.Shared, CancellationToken.None);

    private static HealthCheck Check(string name, string? problem) => new(name, _ => new(problem));

    private static async ValueTask<string?> HangAsync(CancellationToken cancellation)
    {
        await Task.Delay(Timeout.Infinite, cancellation);
        return null;
    }
}
