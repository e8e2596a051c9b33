using Compat.Wire.Generator.Model;

namespace Compat.Wire.Generator.Emission;

/// <summary>Emits the method that lists the errors anywhere in a response, each with the topic, partition and group of the structures around it.</summary>
internal sealed class ErrorListEmitter(CodeWriter code, MessageSchema response)
{
    private const string ErrorCode = "ErrorCode";

    public void Emit()
    {
        code.Block("void IResponse.ListErrors(ref List<ResponseError>? errors)", () => Emit(response.Fields, "this", new Place("null", "default", "-1", "null"), depth: 0));
        code.Line();
    }

    private void Emit(IEnumerable<FieldSchema> fields, string owner, Place outer, int depth)
    {
        var place = new Place(Find("TopicName") ?? outer.Topic, Find("TopicId") ?? outer.TopicId, Find("PartitionIndex") ?? outer.Partition, Find("GroupId") ?? outer.Group);
        foreach (FieldSchema field in fields.Where(HasErrors))
        {
            string value = $"{owner}.{field.Name}";
            string? message = fields.FirstOrDefault(other => other.Name == field.Name.Replace("Code", "Message") && other.Type == FieldType.String)?.Name;
            code.When(field.Nullable.IsEmpty ? null : $"{value} is not null", () =>
            {
                if (field.IsArray)
                {
                    code.Block($"foreach (var item{depth} in {value})", () => EmitValue($"item{depth}"));
                }
                else
                {
                    EmitValue(value);
                }
            });

            void EmitValue(string each)
            {
                if (response.StructOf(field) is { } inner)
                {
                    Emit(inner.Fields, each, place, depth + 1);
                    return;
                }

                code.When($"{each} != 0", () => code.Line(
                    $"ResponseError.Add(ref errors, {each}, {(message is null ? "null" : $"{owner}.{message}")}, {place.Topic}, {place.TopicId}, {place.Partition}, {place.Group});"));
            }
        }

        string? Find(string type) => fields.FirstOrDefault(field => field.TypeName == type && !field.IsArray) is { } found ? $"{owner}.{found.Name}" : null;
    }

    private bool HasErrors(FieldSchema field) => response.StructOf(field)?.Fields.Any(HasErrors) ?? field.EnumName == ErrorCode;

    /// <summary>The expressions for the topic, partition and group of an error.</summary>
    private sealed record Place(string Topic, string TopicId, string Partition, string Group);
}
