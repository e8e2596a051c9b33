using System.Text;
using Compat.Schemas.Formats;

namespace Compat.Schemas.Avro;

/// <summary>Parts of messages. Their length is bounded, however large the schema is.</summary>
internal static class Wording
{
    public const int MaxListed = 10;

    /// <summary>The first names of a list of <paramref name="count"/>, in brackets.</summary>
    public static string List(IReadOnlyList<string> names, int count)
    {
        var text = new StringBuilder("[");
        for (int i = 0; i < Math.Min(count, MaxListed); i++)
        {
            text.Append(i > 0 ? ", " : "").Append(SchemaJson.Quote(names[i]));
        }

        return text.Append(count > MaxListed ? $" and {count - MaxListed} more]" : "]").ToString();
    }

    public static string Field(string name, AvroType record) => $"field {SchemaJson.Quote(name)} of {record}";
}
