using Compat.Operations.Filtering;
using Compat.Schemas.Serdes;
using Compat.Web.Console.Api;

namespace Compat.Web.Console.Records.Scanning;

/// <summary>How a request wants keys and values decoded. Leaders get it as query parameters.</summary>
/// <param name="Key">The format of keys.</param>
/// <param name="Value">The format of values.</param>
/// <param name="InCsv">Whether CSV has columns for the results.</param>
/// <param name="HasFieldColumns">Whether CSV has columns for the query's fields.</param>
internal readonly record struct Decoding(PayloadFormat Key, PayloadFormat Value, bool InCsv, bool HasFieldColumns = false)
{
    public string Query => $"keyFormat={Key.Name()}&valueFormat={Value.Name()}&decoded={(InCsv ? "true" : "false")}"
        + (HasFieldColumns ? "&fieldColumns=true" : "");

    public static Decoding Of(ConsoleCall call) =>
        new(FormatOf(call, "keyFormat"), FormatOf(call, "valueFormat"), call.Flag("decoded"), call.Flag("fieldColumns"));

    public RecordText CreateText(ISchemaLookup schemas, string topic) => new(schemas, topic, Key, Value);

    private static PayloadFormat FormatOf(ConsoleCall call, string parameter)
    {
        string name = call.Query(parameter) ?? PayloadFormat.Auto.Name();
        return PayloadFormats.Parse(name) ?? throw ConsoleException.BadRequest(PayloadFormats.Unknown(parameter, name));
    }
}
