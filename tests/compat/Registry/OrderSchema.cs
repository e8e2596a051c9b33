using System.Text.Json.Nodes;

namespace Compat.Clients.Tests.Registry;

/// <summary>A schema of orders in one format, with a value that fits it.</summary>
/// <param name="Type">AVRO, JSON or PROTOBUF.</param>
/// <param name="Text">The schema.</param>
/// <param name="Value">A value as JSON. No field has its default, so every client prints it alike.</param>
internal sealed record OrderSchema(string Type, string Text, string Value)
{
    /// <summary>The name and the text of the schema that this one refers to. The name is also its subject.</summary>
    public (string Name, string Text)? Reference { get; init; }

    public static OrderSchema First(string type) => Of(type, """{"id":7}""", ("id", "int"));

    public static OrderSchema WithNewField(string type) => Of(type, """{"id":8,"note":"größer"}""", ("id", "int"), ("note", "string"));

    public static OrderSchema WithChangedType(string type) => Of(type, """{"id":"nine"}""", ("id", "string"));

    public static OrderSchema WithReference(string type) => Of(type, """{"id":9,"customer":{"name":"Ann"}}""", ("id", "int"), ("customer", "people.Customer")) with
    {
        Reference = type switch
        {
            "AVRO" => ("people.Customer", """{"type":"record","name":"Customer","namespace":"people","fields":[{"name":"name","type":"string"}]}"""),
            "JSON" => ("customer.json", """{"$id":"customer.json","type":"object","properties":{"name":{"type":"string"}},"required":["name"]}"""),
            _ => ("people/customer.proto", """syntax = "proto3"; package people; message Customer { string name = 1; }"""),
        },
    };

    public void AssertValue(string json) => Assert.True(JsonNode.DeepEquals(JsonNode.Parse(Value), JsonNode.Parse(json)), $"{Type}: expected {Value}, got {json}");

    private static OrderSchema Of(string type, string value, params (string Name, string Type)[] fields) => new(
        type,
        type switch
        {
            "AVRO" => $$"""{"type":"record","name":"Order","namespace":"shop","fields":[{{string.Join(',', fields.Select(AvroField))}}]}""",
            "JSON" => $$"""{"title":"Order","type":"object","properties":{ {{string.Join(',', fields.Select(JsonProperty))}} },"additionalProperties":false}""",
            _ => $$"""
                syntax = "proto3";
                package shop;
                {{(fields.Any(field => field.Name == "customer") ? "import \"people/customer.proto\";" : "")}}
                message Order { {{string.Concat(fields.Select((field, index) => $"{(field.Type == "int" ? "int32" : field.Type)} {field.Name} = {index + 1}; "))}}}
                """,
        },
        value);

    private static string AvroField((string Name, string Type) field) => $$"""{"name":"{{field.Name}}","type":"{{field.Type}}"{{(field.Name == "note" ? ",\"default\":\"\"" : "")}}}""";

    private static string JsonProperty((string Name, string Type) field) => $"\"{field.Name}\":" + field.Type switch
    {
        "int" => """{"type":"integer"}""",
        "string" => """{"type":"string"}""",
        _ => """{"$ref":"customer.json"}""",
    };
}
