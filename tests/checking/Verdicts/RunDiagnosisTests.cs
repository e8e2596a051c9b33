using Compat.Checking.Histories;
using Compat.Checking.Traffic;
using Compat.Checking.Verdicts;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Checking.Tests.Verdicts;

public sealed class RunDiagnosisTests
{
    private static readonly ClientFacts Silent = Planted.Client with { Writes = [] };

    [Fact]
    public void Missing_topic_is_named_with_its_option_and_without_guesses()
    {
        string text = Explain(Silent with { MissingTopics = ["invoices"] });
        Assert.Contains("add --output invoices", text);
        Assert.DoesNotContain("header", text);
    }

    [Theory]
    [InlineData("IllegalStateException: No type information in headers", "has no type header")]
    [InlineData("Google.Protobuf.InvalidProtocolBufferException", "cannot decode")]
    [InlineData("", "Message-Type")]
    public void Application_that_writes_nothing_gets_no_advice_about_placeholders(string log, string advice)
    {
        Assert.Contains(advice, Explain(Silent, log));
        Assert.DoesNotContain("placeholder", Explain(Silent, log));
    }

    [Fact]
    public void Outputs_without_ids_get_advice_about_placeholders() => Assert.Contains("placeholder", Explain(Planted.Client));

    [Fact]
    public void Results_without_ids_get_advice_about_placeholders() => Assert.Contains("placeholder", Explain(Silent, results: "query"));

    [Fact]
    public void Topic_is_missing_until_the_application_tries_to_create_it_and_a_refusal_lasts_until_a_success()
    {
        var ledger = new RefusalLedger();
        var unknown = new MetadataResponse { Topics = [new() { Name = "invoices", ErrorCode = ErrorCode.UnknownTopicOrPartition }] };
        ledger.OnResponse(ApiKey.Metadata, new MetadataRequest { AllowAutoTopicCreation = true }, unknown);
        Assert.Empty(ledger.MissingTopics);
        ledger.OnResponse(ApiKey.Metadata, new MetadataRequest { AllowAutoTopicCreation = false }, unknown);
        Assert.Equal(["invoices"], ledger.MissingTopics);

        Create(ErrorCode.InvalidReplicationFactor);
        Assert.Empty(ledger.MissingTopics);
        Assert.Equal(["The broker refused its CreateTopics for invoices with INVALID_REPLICATION_FACTOR."], ledger.Refusals);
        Create(ErrorCode.None);
        Assert.Empty(ledger.Refusals);

        void Create(ErrorCode error) => ledger.OnResponse(
            ApiKey.CreateTopics,
            new CreateTopicsRequest { Topics = [new() { Name = "invoices" }] },
            new CreateTopicsResponse { Topics = [new() { Name = "invoices", ErrorCode = error }] });
    }

    [Fact]
    public void Warning_about_a_sample_replaces_the_request_for_a_schema()
    {
        History history = Planted.Outputs() with { SampleWarnings = ["Use valueSubject."] };
        string text = RunDiagnosis.Explain("No output.", history, "Unknown magic byte", Planted.Options);
        Assert.Contains("Use valueSubject.", text);
        Assert.DoesNotContain("--from", text);
    }

    [Theory]
    [InlineData("")]
    [InlineData("Unknown magic byte")]
    public void Service_with_requests_is_not_advised_to_give_a_value_format(string log) => Assert.DoesNotContain(
        "--value-format", RunDiagnosis.Explain("No output.", Planted.Outputs(), log, Planted.Options with { Send = "call" }));

    [Fact]
    public void Missing_topic_that_is_ignored_is_not_advised_as_an_output()
    {
        var options = Planted.Options with { IgnoredTopics = ["log"] };
        List<string> obstacles = RunDiagnosis.Obstacles(Silent with { MissingTopics = ["log"] }, "", options);
        Assert.EndsWith("Add --create-topic log.", Assert.Single(obstacles));
    }

    [Fact]
    public void Advice_to_send_requests_names_the_options_that_prevent_it()
    {
        Assert.EndsWith("--send COMMAND", RunDiagnosis.RequestOptions(Planted.Options));
        Assert.EndsWith("and remove --ordered", RunDiagnosis.RequestOptions(Planted.Options with { IsOrdered = true }));
    }

    private static string Explain(ClientFacts client, string log = "", string? results = null) =>
        RunDiagnosis.Explain("No output.", Planted.Outputs() with { Client = client }, log, Planted.Options with { Results = results });
}
