using System.Text.Json;

namespace Compat.Web.Console.Groups;

/// <summary>Writes the members that the answers about groups have in common.</summary>
internal static class GroupJson
{
    /// <summary>Writes an offset, a count or a time. A missing or negative one is unknown, and is written as null.</summary>
    public static void WriteKnown(this Utf8JsonWriter json, string name, long? number)
    {
        if (number is >= 0 and long known)
        {
            json.WriteNumber(name, known);
        }
        else
        {
            json.WriteNull(name);
        }
    }

    /// <summary>Writes an array with one object for each item.</summary>
    public static void WriteObjects<T>(this Utf8JsonWriter json, string name, IEnumerable<T> items, Action<T> members)
        where T : class
    {
        json.WriteStartArray(name);
        foreach (T item in items)
        {
            json.WriteStartObject();
            members(item);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }
}
