using System.Text.Json.Nodes;

namespace Compat.Server.Tests.TestClusters;

/// <summary>An absence warns if it has met a part of its pattern only in another form.</summary>
[Trait("Needs", "Time")]
public sealed class AbsenceTests(ControlApiTests.SharedServer server) : IClassFixture<ControlApiTests.SharedServer>, IAsyncLifetime
{
    private const string Gzip = "{'base64':'H4sIAAAAAAAAAw=='}";
    private const string Long42 = "{'base64':'AAAAAAAAACo='}";
    private const string JsonSchema = "'type':'JSON','schema':{}";

    private const string Avro = """
        'schema':{'type':'record','name':'Invoice','fields':[{'name':'customer','type':['null',{'type':'record','name':'Customer','fields':[
            {'name':'name','type':'string'},{'name':'tags','type':{'type':'array','items':'int'}}]}]}]}
        """;

    private const string Protobuf = @"'type':'PROTOBUF','schema':'syntax = \'proto3\';"
        + " message Invoice { int32 id = 1; Customer customer = 2; } message Customer { string name = 1; repeated Customer heirs = 2; map<string, Customer> peers = 3; }'";

    private string _cluster = "";

    public async ValueTask InitializeAsync() => _cluster = await server.Client.CreateAsync("{'topics':[{'topic':'t'}]}");

    public async ValueTask DisposeAsync() => await server.Client.SendAsync(HttpMethod.Delete, _cluster);

    [Theory]
    [InlineData("'value':{'orderId':'7'}", "'value':{'orderId':7}", "value.orderId as a number, but it is stored as a string. Write it like \"7\".")]
    [InlineData("'value':{'orderId':'8'}", "'value':{'order_id':'7'}", "Write orderId.")]
    [InlineData("'value':{'due':[2027,1,31]}", "'value':{'due':'2027-01-31'}", "Write it like [2027,1,31].")]
    [InlineData("'value':{'at':1767225600}", "'value':{'at':'2026-01-01T00:00:00Z'}", "stored as a number")]
    [InlineData("'value':{'lines':[{'paid':1},{}]}", "'value':{'lines':[{'paid':true}]}", "value.lines[0].paid as a boolean")]
    [InlineData("'value':{'a':{'Id':1}}", "'value':{'a':{'id':1}}", "value.a.id, but that name")]
    [InlineData("'value':[{'id':1}]", "'value':{'id':1}", "stored as a JSON list")]
    [InlineData("'value':{'id':1}", "'value':'failed'", "as text, but it is stored as a JSON object")]
    [InlineData("'value':'{id=1}'", "'value':{'id':1}", "stored as text")]
    [InlineData(@"'key':'\'a\''", "'key':'a'", "includes the quotes")]
    [InlineData("'key':" + Long42, "'key':'43'", "stored as binary data")]
    [InlineData("'key':'42'", "'key':42,'keyFormat':'long'", "as binary data, but it is stored as text")]
    [InlineData("'value':" + Gzip, "'value':42", "stored as binary data")]
    [InlineData("'key':'a','value':{'id':'1'}", "'key':'b','value':{'id':1}", "value.id")]
    [InlineData("'key':'a','value':" + Gzip, "'key':'b','value':{'id':1}", "stored as binary data")]
    [InlineData("'headers':{'ce_type':'a'}", "'headers':{'ce-type':'a'}", "Write ce_type.")]
    [InlineData(@"'headers':{'trace':'\'a\''}", "'headers':{'trace':'a'}", "header trace as text")]
    [InlineData("'headers':{'n':" + Long42 + "}", "'headers':{'n':'42'}", "header's bytes")]
    public async Task Another_form_is_reported_and_explains_a_failure(string sent, string pattern, string explanation)
    {
        await PassAsync("send", sent);

        string warning = await ForbidAndTakeReportAsync(pattern);

        Assert.Contains(explanation, warning);
        Assert.Contains("The record is t-0 offset 0", warning);
        Assert.Contains(explanation, await server.Client.FailAsync(422, $"{_cluster}/expect-record", $"{{'topic':'t',{pattern},'withinMs':0}}"));
    }

    [Theory]
    [InlineData("'value':{'id':7}", "'value':{'id':8,'error':'x'}")]
    [InlineData("'value':{'note':null}", "'value':{'note':'x'}")]
    [InlineData("'value':{'note':'x'}", "'value':{'note':null}")]
    [InlineData("'value':{'lines':[]}", "'value':{'lines':[{'id':1}]}")]
    [InlineData("'value':{'at':1}", "'value':{'at':'2026-01-01T00:00:00Z'},'instants':true")]
    [InlineData("'value':{'id':7}", "'value':''")]
    [InlineData("'value':''", "'value':{'id':7}")]
    [InlineData("'key':'a'", "'value':{'id':7}")]
    [InlineData("'value':'[INFO] started [main]'", "'value':'failed'")]
    [InlineData("'value':'paid'", "'value':7")]
    [InlineData("'key':" + Long42, "'key':43")]
    [InlineData("'headers':{'a':'1'}", "'headers':{'b':'1'}")]
    public async Task A_sound_absence_is_quiet(string sent, string pattern)
    {
        await PassAsync("send", sent);

        await ForbidAsync(pattern);

        Assert.Empty(await TakeWarningsAsync());
    }

    [Theory]
    [InlineData("'value':{'id':'7'}", "'value':{'id':8}", "'value':{'id':7}")]
    [InlineData("'value':{'ID':7}", "'value':{'id':8}", "'value':{'id':7}")]
    [InlineData("'key':" + Gzip, "'key':'b'", "'key':'a'")]
    [InlineData("'headers':{'ID':'7'}", "'headers':{'id':'8'}", "'headers':{'id':'7'}")]
    public async Task One_record_with_the_form_of_the_pattern_is_enough(string other, string fitting, string pattern)
    {
        await PassAsync("send", other);
        await PassAsync("send", fitting);
        await PassAsync("send", other);

        await ForbidAsync(pattern);

        Assert.Empty(await TakeWarningsAsync());
    }

    [Theory]
    [InlineData("'value':" + Gzip, "'value':{'id':7}")]
    [InlineData("'key':" + Long42, "'key':'42'")]
    [InlineData("'value':{'orderId':'7'}", "'value':{'orderId':7}")]
    [InlineData("'value':{'a':{'Id':1}}", "'value':{'a':{'id':1}}")]
    [InlineData(@"'key':'\'a\''", "'key':'a'")]
    [InlineData("'headers':{'ce_type':'a'}", "'headers':{'ce-type':'a'}")]
    public async Task A_record_that_may_be_the_unwanted_one_fails_the_absence(string sent, string pattern)
    {
        await PassAsync("send", sent);

        Assert.Contains("other-form", await server.Client.FailAsync(422, $"{_cluster}/expect-no-record", $"{{'topic':'t',{pattern},'withinMs':0}}"));
    }

    [Theory]
    [InlineData(Gzip)]
    [InlineData("'not JSON'")]
    [InlineData("{'id':'seven'}")]
    public async Task A_dead_letter_fails_no_correct_test(string poison)
    {
        await server.Client.PostAsync($"{_cluster}/send", $"{{'topic':'input','value':{poison}}}");
        await PassAsync("send", $"'value':{poison}");

        // No consumer runs, and a report forgets the unread input.
        await TakeWarningsAsync();
        await ForbidAsync("'value':{'id':8}");

        Assert.Empty(await TakeWarningsAsync());
    }

    [Theory]
    [InlineData(Avro, "{'customer':null}", "{'customer':{'nmae':'a'}}", "{'customer':{'name':'a'}}", "no field \"nmae\"")]
    [InlineData(Avro, "{'customer':null}", "{'customer':{'Customer':{'tags':['a']}}}", "{'customer':{'Customer':{'tags':[1]}}}", "int")]
    [InlineData(Protobuf, "{'id':1}", "{'customer':{'nmae':'a'}}", "{'customer':{'name':'a'}}", "no field \"nmae\"")]
    [InlineData(Protobuf, "{'id':1}", "{'customer':{'heirs':[{'nmae':'a'}]}}", "{'customer':{'heirs':[{'name':'a'}]}}", "no field \"nmae\"")]
    [InlineData(Protobuf, "{'id':1}", "{'customer':{'peers':{'x':{'nmae':'a'}}}}", "{'customer':{'peers':{'x':{'name':'a'}}}}", "no field \"nmae\"")]
    [InlineData(JsonSchema, "{'Status':1}", "{'Status':'Failed'}", "{'Status':2}", "stored as a number")]
    [InlineData(JsonSchema, "{'Status':1}", "{'status':1}", "{'Status':2}", "Write Status.")]
    public async Task A_pattern_that_cannot_fit_a_schema_is_reported(string schema, string sent, string flawed, string sound, string cause)
    {
        await server.Client.PostAsync($"{_cluster}/register-schema", $"{{'subject':'t-value',{schema}}}");
        await PassAsync("send", $"'value':{sent},'valueSubject':'t-value'");

        await ForbidAsync($"'value':{sound}");
        Assert.Empty(await TakeWarningsAsync());

        Assert.Contains(cause, await ForbidAndTakeReportAsync($"'value':{flawed}"));
    }

    [Fact]
    public async Task A_predicate_on_a_value_fits_what_a_schema_decodes()
    {
        await server.Client.PostAsync($"{_cluster}/register-schema", $"{{'subject':'t-value',{Avro}}}");
        await PassAsync("send", $"'key':{Long42},'value':{{'customer':null}},'valueSubject':'t-value'");

        await ScanAsync("'value'");
        Assert.Empty(await TakeWarningsAsync());
        await ScanAsync("'value','key'");

        Assert.Contains("has read the key as text", await TakeWarningAsync());

        async Task ScanAsync(string parts)
        {
            JsonNode page = await ForbidAsync($"'where':'isFailed','whereReads':[{parts}]");
            await server.Client.PostAsync($"{_cluster}/continue-scan", $"{{'scan':{page["scan"]}}}");
        }
    }

    [Fact]
    public async Task An_unread_input_of_a_count_is_a_warning()
    {
        await server.Client.PostAsync($"{_cluster}/send", "{'topic':'input','value':'declined'}");

        await PassAsync("expect-count", "'count':0");

        Assert.Contains("No client has fetched", await TakeWarningAsync());
    }

    private async Task<string> TakeWarningAsync() => (string)Assert.Single(await TakeWarningsAsync())!;

    /// <summary>The finding or the warning of an absence. Other tests tell which patterns give a finding.</summary>
    private async Task<string> ForbidAndTakeReportAsync(string pattern)
    {
        using ControlClient allowing = server.Client.Allowing("other-form");
        string body = $"{{'topic':'t',{pattern},'withinMs':0}}";
        await allowing.PostAsync($"{_cluster}/expect-no-record", body);
        return await TakeWarningsAsync() is [var warning] ? (string)warning! : await server.Client.FailAsync(422, $"{_cluster}/expect-no-record", body);
    }

    private async Task<JsonArray> TakeWarningsAsync() => (await server.Client.PostAsync($"{_cluster}/warnings"))["warnings"]!.AsArray();

    private Task<JsonNode> ForbidAsync(string pattern) => PassAsync("expect-no-record", $"{pattern},'withinMs':0");

    private Task<JsonNode> PassAsync(string operation, string members) => server.Client.PostAsync($"{_cluster}/{operation}", $"{{'topic':'t',{members}}}");
}
