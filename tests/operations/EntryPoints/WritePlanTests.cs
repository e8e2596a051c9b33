using System.Collections.Concurrent;
using System.Text;
using System.Text.Json.Nodes;
using Compat.Tools.Tests;

namespace Compat.Operations.Tests.EntryPoints;

/// <summary>Seeding, compat send and the console store the same records and give the same messages.</summary>
public sealed class WritePlanTests(SharedKafka shared)
{
    private const string Order = """
        {"type":"record","name":"Order","fields":[{"name":"order_id","type":"long"},{"name":"note","type":["null","string"]}]}
        """;

    private const string Customer = """
        {"type":"record","name":"Customer","fields":[{"name":"age","type":"int"},{"name":"name","type":["null","string"]}]}
        """;

    private const string Offer = """
        {"type":"record","name":"Offer","fields":[
          {"name":"price","type":["null",{"type":"bytes","logicalType":"decimal","precision":10,"scale":2}]}]}
        """;

    private const string Visit = """
        {"type":"record","name":"Visit","fields":[{"name":"at","type":{"type":"long","logicalType":"timestamp-millis"}}]}
        """;

    private const string Slot = """
        {"type":"record","name":"Slot","fields":[{"name":"from","type":["null",{"type":"int","logicalType":"time-millis"}]},
          {"name":"span","type":["null",{"type":"fixed","name":"Span","size":12,"logicalType":"duration"}]},
          {"name":"id","type":["null",{"type":"fixed","name":"Id","size":16,"logicalType":"uuid"}]}]}
        """;

    private const string ProtoVisit = """
        syntax = "proto3"; import "google/protobuf/timestamp.proto"; message Visit { google.protobuf.Timestamp at = 1; }
        """;

    private const string Nested = """
        {"type":"record","name":"Sale","fields":[{"name":"n","type":"int"},{"name":"buyer","type":["null",{"type":"record","name":"Buyer",
          "fields":[{"name":"id","type":"int"},{"name":"friend","type":["null","Buyer"]}]}]}]}
        """;

    private const string ProtoNote = """syntax = "proto3"; message A { int32 n = 1; optional string note = 2; }""";

    private const string ProtoNested = """syntax = "proto3"; message A { B b = 1; double d = 2; } message B { optional int32 n = 1; }""";
    private const string OpenNested = """{"properties":{"a":{"properties":{"n":{"type":"integer"}}}}}""";
    private const string RequiredNested = """{"properties":{"a":{"properties":{"n":{"type":"integer"}}}},"required":["a"]}""";
    private const string Closed = """{"properties":{"n":{"type":"integer"}},"additionalProperties":false}""";
    private const string Day = """{"type":"record","name":"Day","fields":[{"name":"on","type":{"type":"int","logicalType":"date"}}]}""";
    private const string Proto = """syntax = "proto3"; message Order { int32 order_id = 1; }""";
    private const string Referring = """{"properties":{"n":{"$ref":"#/definitions/count"}},"definitions":{"count":{"type":"integer"}}}""";

    [Theory]
    [InlineData(Order, "jsonl", "", """{"order_id":7}""", "->#0E00", "^$")]
    [InlineData(Order, "jsonl", "valueMessage=Order", """{"order_id":7}""", "", "^refused .*no Protobuf schema")]
    [InlineData(null, "jsonl", "valueMessage=Order", """{"order_id":7}""", "", "^refused .*no Protobuf schema")]
    [InlineData(ProtoNote, "csv", "", "n,note\n1,\"\"\n1,\n1,\" \"", "->#0008011200 ->#000801 ->#000801120120", "^$")]
    [InlineData(Order, "csv", "", "Order ID,NOTE\n7,a", "->#0E020261", "^$")]
    [InlineData(Order, "csv", "columns=order_id,note", "7,a\n8,", "->#0E020261 ->#1000", "^$")]
    [InlineData(Order, "csv", "rename=No=order_id,x=", "No,x\n7,a", "->#0E00", "^$")]
    [InlineData(Order, "csv", "", "order_id,note,coupon\n8,,A", "", "^refused Line 2: .*\"coupon\" is dropped.* To accept this")]
    [InlineData(Order, "csv", "", "order_id\n2.000", "", "^refused Line 2: .*If it means 2000")]
    [InlineData(Order, "jsonl", "", """{"order_id":7,"note":null,"coupon":1}""", "", "^refused Line 1: .*\"coupon\" is dropped")]
    [InlineData(Order, "jsonl", "", """{"key":"a","value":{"order_id":7}}""", "61>#0E00", "^$")]
    [InlineData(Order, "csv", "", ",order_id\n0,7.0", "->#0E00", "^$")]
    [InlineData(Order, "csv", "allow=altered-data", "order_id,note,coupon\n7,,\n8,,A", "->#0E00 ->#1000", "^Line 3: .*\"coupon\" is dropped")]
    [InlineData(Proto, "csv", "allow=altered-data", "OrderId,coupon\n7,A", "->#000807", "\"coupon\" is dropped")]
    [InlineData(Order, "jsonl", "allow=altered-data", """{"order_id":7,"note":null,"coupon":1}""", "->#0E00", "\"coupon\" is dropped")]
    [InlineData(Order, "csv", "", "order_id,remark\n7,a", "", "^refused .*no column fills its field \"note\"")]
    [InlineData(Order, "csv", "rename=x=note", "order_id\n7", "", "^refused .*no column \"x\"")]
    [InlineData(Order, "csv", "columns=order_id,note", "7,a,b", "", "^refused .*2 columns are named")]
    [InlineData(Order, "csv", "keyField=K&keyFormat=int", "k,order_id\n1,7", "00000001>#0E00", "^$")]
    [InlineData(Order, "jsonl", "", """{"value":"a"}""", "", "^refused .*cannot decode it")]
    [InlineData(Order, "jsonl", "valueFormat=text", """{"value":"a"}""", "->61", "^$")]
    [InlineData(Order, "jsonl", "", """{"value_base64":"AAAnD/8OAA=="}""", "", "^refused .*has the schema id")]
    [InlineData(Order, "jsonl", "valueFormat=schema", """{"value_base64":"AAAnD/8OAA=="}""", "->#0E00", "^$")]
    [InlineData(Proto, "csv", "valueFormat=unprefixed", "order_id\n7", "->0807", "^$")]
    [InlineData(Referring, "csv", "", "n\n7", "->#7B226E223A377D", "^$")]
    [InlineData(Offer, "jsonl", "", """{"price":"9.99"} {"price":"5"}""", "->#020403E7 ->#020401F4", "^$")]
    [InlineData(Offer, "jsonl", "", """{"price":"\u0007\u00CF"}""", "->#020407CF", "^$")]
    [InlineData(Offer, "jsonl", "", """{"price":"é"}""", "", "^refused .*not a decimal")]
    [InlineData(Offer, "jsonl", "", """{"price":{"bytes":"d"}}""", "->#020264", "^$")]
    [InlineData(Offer, "jsonl", "", """{"price":{"bytes":"9.99"}}""", "->#020403E7", "^$")]
    [InlineData("""{"properties":{"n":{"enum":["1",2]}}}""", "csv", "", "n\n1", "->#7B226E223A2231227D", "^$")]
    [InlineData(Visit, "csv", "", "at\n1769860800", "", "^refused Line 2: The field .* milliseconds .* means 1970-01-21")]
    [InlineData(Day, "csv", "", "on\n46053", "", "^refused Line 2: The field .* days .* means 2096-02-02")]
    [InlineData(null, "csv", "", "State,Value\nA,1", "->7B225374617465223A2241222C2256616C7565223A2231227D", "^$")]
    [InlineData(null, "csv", "allow=altered-data", "key,value,state\na,1,Ohio", "61>31", "\"state\" is dropped")]
    [InlineData(null, "csv", "as=events", "1\n2", "", "^refused .*must name the columns")]
    [InlineData(null, "csv", "", ",key,value\n0,a,1", "61>31", "^$")]
    [InlineData(null, "jsonl", "", """{"value":1,"broker":"Ann","offset":3}""", "", "^refused Line 1: .*\"broker\" is dropped")]
    [InlineData(null, "csv", "allow=altered-data", "Offset,Value\n3,1", "->31", "\"offset\" is dropped")]
    [InlineData(null, "csv", "allow=altered-data", "partition,state,value\n0,Ohio,1", "->31", "\"state\" is dropped")]
    [InlineData(Offer, "jsonl", "", """{"price":"9.9\r"}""", "", "^refused .*not a decimal")]
    [InlineData(Slot, "jsonl", "", """{"span":"P1DT12H30M5S"}""", "", "^refused Line 1: The text .* is taken as bytes")]
    [InlineData(Slot, "jsonl", "", """{"id":"0123456789abcdef"}""", "", "^refused Line 1: The text .* is taken as bytes")]
    [InlineData(Slot, "csv", "", "from\n1769860800", "", "^refused .*outside a day")]
    [InlineData(Visit, "csv", "", "at\n20260501", "", "^refused .*means 1970-01-01")]
    [InlineData(Visit, "csv", "", "at\n20260501120000", "", "^refused .*means 2612-01-12")]
    [InlineData(ProtoVisit, "csv", "", "at\n1970-01-01 01:00:07+01:00", "->#000A020807", "^$")]
    [InlineData(Closed, "csv", "", ",n\n0,7", "->#7B226E223A377D", "^$")]
    [InlineData(Offer, "jsonl", "", """{"price":"u0"} {"price":"\u0007\u00CF"}""", "->#02047530 ->#020407CF", "^$")]
    [InlineData(Nested, "csv", "", "Buyer.ID,n,buyer.Friend.ID\n1,2,3\n,4,", "->#040202020600 ->#0800", "^$")]
    [InlineData(Nested, "csv", "", "n,buyer.no\n1,2", "", "^refused .*no column fills its field \"buyer.id\"")]
    [InlineData(Nested, "csv", "keyField=buyer.id", "n,buyer.id\n1,2", "32>#0200", "^$")]
    [InlineData(Order, "csv", "", "order.id\n7", "->#0E00", "^$")]
    [InlineData(ProtoNested, "csv", "allow=altered-data", "b.n,d\n7.000,", "->#000A020807", "\"b.n\" has 7.000.*$")]
    [InlineData(ProtoNested, "csv", "allow=altered-data", "b.n;d\n;1.500", "->#0011000000000000F83F", "read as 1.5. If it means 1500")]
    [InlineData(ProtoNested, "csv", "", "b.n,d\n,1.500", "->#0011000000000000F83F", "^$")]
    [InlineData(ProtoNested, "csv", "", "b.n;d\n;0.0\n;1.500", "->#00 ->#0011000000000000F83F", "^$")]
    [InlineData(RequiredNested, "csv", "", "a.n\n7", "->#7B2261223A7B226E223A377D7D", "^$")]
    [InlineData(OpenNested, "csv", "", "a.n\n7", "->#7B2261223A7B226E223A377D7D", "^$")]
    [InlineData(Order, "csv", "keyField=note", "order_id,note\n7,a\n8,", "61>#0E020261 ->#1000", "^$")]
    [InlineData(null, "csv", "as=events", "a\n4E+12", "->7B2261223A2234452B3132227D", "^$")]
    [InlineData(null, "jsonl", "", """{"Key":"a","VALUE":"b","Partition":0,"Offset":3,"TimestampType":0}""", "61>62", "^$")]
    [InlineData(null, "jsonl", "", """{"Key":"a","Value":"b","Headers":[{"Key":"h","Value":"1"}]}""", "61>62", "^$")]
    [InlineData(null, "jsonl", "", """{"Time":1}""", "->7B2254696D65223A317D", "^$")]
    [InlineData(null, "jsonl", "", """{"Key":"a"}""", "", "^refused .*No record has a value")]
    [InlineData(null, "jsonl", "", """{"key":"a","value":null}""", "61>-", "^$")]
    [InlineData(Closed, "csv", "as=events", "n\n+07.", "->#7B226E223A377D", "^$")]
    [InlineData(ProtoNested, "csv", "", "b.n,d\n+07.,.0", "->#000A020807", "^$")]
    public async Task A_file_has_one_outcome(string? schema, string ending, string options, string text, string records, string said)
    {
        using var scene = new WriteScene(shared, schema);

        WriteOutcome outcome = await scene.WriteEverywhereAsync(ending, text, options);

        Assert.Matches(said, outcome.Said);
        Assert.Equal(records, outcome.Records);
    }

    [Theory]
    [InlineData(ProtoNested, "b.n;d\n1;1.500", "--count=2", "If it means 1500")]
    [InlineData(null, "key,value,timestamp\na,b,20260131", "--strict", "20260131 is in 1970")]
    public async Task Send_succeeds_with_a_warning_of_a_doubtful_cell(string? schema, string text, string option, string warning)
    {
        using var scene = new WriteScene(shared, schema);
        using var folder = new ToolCall();
        string file = Path.Combine(folder.Directory, "t.csv");
        await File.WriteAllTextAsync(file, text, TestContext.Current.CancellationToken);

        ToolResult result = await shared.RunAsync("send", [await scene.CreateTopicAsync(), "--file", file, option, "--allow=altered-data", scene.RegistrySetting]);

        Assert.Equal(0, result.ExitCode);
        Assert.Contains(warning, result.Error);
    }

    [Fact]
    public async Task An_argument_gets_the_schema_of_an_empty_topic()
    {
        using var scene = new WriteScene(shared, Order);
        string avro = await scene.CreateTopicAsync();
        string plain = await shared.CreateTopicAsync();

        ToolResult encoded = await shared.RunAsync("send", [avro, """{"order_id":7}"""]);
        ToolResult silent = await shared.RunAsync("send", [plain, """{"order_id":7}"""]);

        Assert.Equal("->#0E00", await scene.StoredAsync(shared.Kafka, avro));
        Assert.Contains("encoded as Avro", encoded.Error, StringComparison.Ordinal);
        Assert.Equal((0, ""), (silent.ExitCode, silent.Error));
    }

    [Theory]
    [InlineData("""{"price":"n/a"}""")]
    [InlineData("""{"price":"-"}""")]
    [InlineData("""{"price":{"bytes":"5"}}""")]
    [InlineData("""{"price":"5"} {"price":"\u0007\u00CF"}""")]
    [InlineData("""{"price":"\u0007\u00CF"} {"price":"5"}""")]
    public async Task Text_never_becomes_a_price(string values)
    {
        using var scene = new WriteScene(shared, Offer);
        string topic = await scene.CreateTopicAsync();

        ToolResult result = await shared.RunAsync("send", [topic, scene.RegistrySetting, "--registry", .. values.Split(' ')]);

        Assert.Matches("not a decimal|ambiguous", result.Error);
        Assert.Equal((1, 0L), (result.ExitCode, shared.Kafka.EndOf(topic)));
    }

    [Theory]
    [InlineData("csv", "order_id\n7")]
    [InlineData("jsonl", """{"order_id":7}""")]
    public async Task A_key_field_fills_a_key_schema_that_is_a_record(string ending, string text)
    {
        using var scene = new WriteScene(shared, Proto, keySchema: Order);

        WriteOutcome outcome = await scene.WriteEverywhereAsync(ending, text, "keyField=order_id");

        Assert.Equal("#0E00>#000807", outcome.Records);
        Assert.Equal("", outcome.Said);
    }

    [Theory]
    [InlineData("auto", "->0807", "^refused .*latest values have none")]
    [InlineData("schema", "->0807 ->0808", "^$")]
    public async Task A_schema_id_does_not_enter_an_unprefixed_topic_silently(string format, string records, string said)
    {
        using var scene = new WriteScene(shared, Proto);
        string source = await scene.CreateTopicAsync();
        string topic = await scene.CreateTopicAsync();
        await scene.PostAsync($"{topic}/records?valueFormat=unprefixed", [.. """{"order_id":7}"""u8]);
        await scene.PostAsync($"{source}/records", [.. """{"order_id":8}"""u8]);
        byte[] export = Encoding.UTF8.GetBytes(await scene.GetAsync($"{source}/records?format=ndjson"));

        Assert.Matches(said, await scene.PostAsync($"{topic}/records?valueFormat={format}", export));
        Assert.Equal(records, await scene.StoredAsync(shared.Kafka, topic));
    }

    [Fact]
    public async Task A_dry_run_counts_the_events_that_do_not_fit()
    {
        using var scene = new WriteScene(shared, Order);
        string topic = await scene.CreateTopicAsync();
        using var call = new ToolCall { Input = """{"order_id":7} {"a":1} {"a":2}""" };

        ToolResult result = await call.StartAsync("send", "-b", shared.Address, topic, scene.RegistrySetting, "--file=-", "--dry-run", "--allow=altered-data");

        Assert.Matches("^Send 3 records.*\nEncode 1 value .*\nStore 2 invalid values as written", result.Out);
    }

    [Fact]
    public async Task Binary_output_of_kcat_keeps_its_bytes()
    {
        const string Line = """{"topic":"t","partition":0,"offset":0,"tstype":"create","ts":5,"key":"ÿ","payload":"\u0000þ\"Ã©"}""";
        using var scene = new WriteScene(shared, valueSchema: null);

        Assert.Equal(new("FF>00FE22C3A9", ""), await scene.WriteEverywhereAsync("jsonl", Line, encoding: Encoding.Latin1));
    }

    [Theory]
    [InlineData("""{"topic":"t","partition":0,"value":{"base64":"BYTES"},"valueDecoded":{"order_id":7,"note":null}}""")]
    [InlineData("""{"topic":"t","partition":0,"value":{"base64":"BYTES"},"valueDecoded":{"note":null,"order_id":7}}""")]
    [InlineData("""{"topic":"t","partition":0,"value":{"order_id":7,"note":null},"valueSchemaId":ID}""")]
    public async Task An_id_of_another_registry_is_replaced(string line)
    {
        using var scene = new WriteScene(shared, Order);
        int id = await scene.RegisterAsync("customers-value", Customer);
        string export = line.Replace("ID", $"{id}").Replace("BYTES", Convert.ToBase64String(Convert.FromHexString($"00{id:X8}0E00")));

        Assert.Equal(new("->#0E00", ""), await scene.WriteEverywhereAsync("jsonl", export));
    }

    [Theory]
    [InlineData("""{"a":1}""")]
    [InlineData("--file=-")]
    public async Task A_script_can_send_an_invalid_value_and_is_warned(string argument)
    {
        using var scene = new WriteScene(shared, Order);
        string topic = await scene.CreateTopicAsync();
        using var call = new ToolCall { Input = """{"a":1}""" };

        ToolResult result = await call.StartAsync("send", "-b", shared.Address, topic, scene.RegistrySetting, argument, "--allow=altered-data");

        Assert.Contains("as written", result.Error);
        Assert.Equal((0, "->7B2261223A317D"), (result.ExitCode, await scene.StoredAsync(shared.Kafka, topic)));
    }

    [Fact]
    public async Task A_topic_with_a_schema_that_holds_text_needs_a_format()
    {
        using var scene = new WriteScene(shared, Referring);
        string topic = await scene.CreateTopicAsync();
        await scene.PostAsync($"{topic}/records?valueFormat=text", [.. """{"n":7}"""u8]);
        using var call = new ToolCall { Input = """{"n":7}""" };

        ToolResult result = await call.StartAsync("send", "-b", shared.Address, topic, scene.RegistrySetting, "--file=-");
        string said = await scene.PostAsync($"{topic}/records", [.. """{"n":7}"""u8]);

        Assert.All([result.Error, said], text => Assert.Contains("its latest values are text", text));
        Assert.Equal("->7B226E223A377D", await scene.StoredAsync(shared.Kafka, topic));
    }

    [Theory]
    [InlineData(1, "->0807 ->0807", "^(compat send: note: .*\n)+$")]
    [InlineData(2, "->0807", "could not be read in time")]
    public async Task A_slow_topic_does_not_change_its_format_silently(int missedDeadlines, string records, string said)
    {
        using var scene = new WriteScene(shared, Proto);
        string topic = await scene.CreateTopicAsync();
        await scene.PostAsync($"{topic}/records?valueFormat=unprefixed", [.. """{"order_id":7}"""u8]);
        using var call = new ToolCall { Input = """{"order_id":7}""", Time = new LateClock(missedDeadlines) };

        ToolResult result = await call.StartAsync("send", "-b", shared.Address, topic, scene.RegistrySetting, "--file=-");

        Assert.Matches(said, result.Error);
        Assert.Equal(records, await scene.StoredAsync(shared.Kafka, topic));
    }

    [Fact]
    public async Task A_pipe_takes_timestamps_long_after_its_start()
    {
        string topic = await shared.CreateTopicAsync();
        long nowMs = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
        using var call = new ToolCall { Input = $$"""{"key":"a","value":"b","timestamp":{{nowMs}}}""", Time = new LateClock(0) };

        (await call.StartAsync("send", "-b", shared.Address, topic, "--file=-")).Succeeded();

        Assert.Equal(1, shared.Kafka.EndOf(topic));
    }

    [Fact]
    public async Task Blank_lines_are_skipped_if_only_the_keys_have_a_schema()
    {
        using var scene = new WriteScene(shared, valueSchema: null, keySchema: "\"long\"");
        string topic = await scene.CreateTopicAsync();
        using var call = new ToolCall { Input = "1:a\n\n2:b\n" };

        await call.StartAsync("send", "-b", shared.Address, topic, scene.RegistrySetting, "--registry", "--value-format=text", "-K", ":");

        Assert.Equal("#02>61 #04>62", await scene.StoredAsync(shared.Kafka, topic));
    }

    [Fact]
    public async Task A_missing_schema_file_is_an_error_without_any_line()
    {
        ToolResult result = await shared.RunAsync("send", "t", $"--registry={shared.Kafka.SchemaRegistryUrl}", "--schema=none.avsc");

        Assert.Contains("none.avsc", result.Error);
        Assert.Equal(1, result.ExitCode);
    }

    [Fact]
    public async Task A_dry_run_prints_the_plan_and_changes_nothing()
    {
        using var scene = new WriteScene(shared, valueSchema: null);
        await shared.Kafka.CreateTopicAsync("dry-orders", settings: new Dictionary<string, string> { ["retention.ms"] = "60000" });
        using var call = new ToolCall { Input = """{"value":{"part":{}},"timestamp":"-2h"} {"state":"aborted"}""" };
        call.Files["a.proto"] = "import 'dry-part.proto'; message A { optional Part part = 1; }";
        call.Files["dry-part.proto"] = "message Part {}";

        ToolResult result = await call.StartAsync(
            "send", "-b", shared.Address, "dry-orders", scene.RegistrySetting, "--file=-", "--schema=a.proto", "--dry-run", "--allow=expired");

        Assert.Matches("^Send 1 record.*\nEncode 1 value as Protobuf.*\nLeave out 1 .*\nRetention may soon delete 1 record", result.Out);
        Assert.Contains("--ignore-timestamps", result.Error);
        Assert.Equal((0, 0L), (result.ExitCode, shared.Kafka.EndOf("dry-orders")));
        Assert.DoesNotContain("dry-", await scene.SubjectsAsync());
    }

    [Theory]
    [InlineData("""{"name":"id","type":"int"},{"name":"other","type":"int"}""", """{"id":1,"other":2}""", 1)]
    [InlineData("""{"name":"id","type":"int"},{"name":"former","type":"int"}""", """{"id":1,"former":2}""", 0)]
    public async Task A_dry_run_refuses_an_incompatible_schema_only_if_the_run_does(string fields, string value, int exitCode)
    {
        using var scene = new WriteScene(shared, RecordOf("""{"name":"id","type":"int"},{"name":"former","type":"int"}"""));
        string topic = await scene.CreateTopicAsync();
        await scene.RegisterAsync($"{topic}-value", RecordOf("""{"name":"id","type":"int"}"""));

        ToolResult dry = await SendAsync("--dry-run");
        ToolResult real = await SendAsync();

        Assert.Equal((exitCode, exitCode), (dry.ExitCode, real.ExitCode));
        Assert.Equal(exitCode == 1, dry.Error.Contains("it is incompatible"));

        static string RecordOf(string fields) => $$"""{"type":"record","name":"A","fields":[{{fields}}]}""";

        async Task<ToolResult> SendAsync(params string[] options)
        {
            using var call = new ToolCall();
            call.Files["a.avsc"] = RecordOf(fields);
            string[] arguments = ["-b", shared.Address, topic, value, scene.RegistrySetting, "--schema=a.avsc", .. options];
            return await call.StartAsync("send", arguments);
        }
    }

    [Theory]
    [InlineData(Order, "note")]
    [InlineData(Offer, "price")]
    [InlineData(Visit, "at")]
    [InlineData(Referring, "n")]
    [InlineData("""{"type":"record","name":"Node","fields":[{"name":"next","type":["null","Node"]}]}""", "next")]
    [InlineData("""syntax = "proto3"; message N { repeated N more = 1; oneof o { int32 a = 2; bool b = 3; } }""", "more")]
    public async Task The_template_of_a_schema_can_be_sent(string schema, string field)
    {
        using var scene = new WriteScene(shared, schema);
        string topic = await scene.CreateTopicAsync();

        string text = (string)JsonNode.Parse(await scene.GetAsync($"{topic}/template"))!["value"]!["text"]!;

        Assert.True(JsonNode.Parse(text)!.AsObject().ContainsKey(field), text);
        Assert.Equal("", await scene.PostAsync($"{topic}/records", Encoding.UTF8.GetBytes(text)));
        Assert.StartsWith("->#", await scene.StoredAsync(shared.Kafka, topic));
    }

    /// <summary>Is a day behind, and ends the first deadlines for reading stored records at once.</summary>
    private sealed class LateClock(int missedDeadlines) : TimeProvider
    {
        private readonly ConcurrentQueue<double> _seconds = new(((double[])[2, 8])[..missedDeadlines]);

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddDays(-1);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (_seconds.TryPeek(out double next) && dueTime.TotalSeconds == next && _seconds.TryDequeue(out _))
            {
                callback(state);
            }

            return SteadyClock.Shared.CreateTimer(callback, state, dueTime, period);
        }
    }
}
