using System.Text.Json;

namespace Compat.Schemas.Registry;

/// <summary>A schema's use of a version of another subject.</summary>
/// <param name="Name">What the referrer calls it: a type name, a URL or a file name.</param>
/// <param name="Subject">As the referrer wrote it. Without a context it is in the referrer's.</param>
/// <param name="Version">In a request, -1 stands for the latest.</param>
public sealed record SchemaReference(string Name, string Subject, int Version)
{
    /// <summary>Writes the member <c>references</c>, unless there are none.</summary>
    public static void Write(JsonBuffer json, SchemaReference[] references)
    {
        if (references.Length == 0)
        {
            return;
        }

        json.Name("references").Open('[');
        foreach (SchemaReference reference in references)
        {
            json.Open('{').Name("name").Value(reference.Name).Member("subject", reference.Subject).Member("version", reference.Version).Close('}');
        }

        json.Close(']');
    }

    /// <summary>Reads a list. A reference that lacks a part gets version 0, which no subject has.</summary>
    internal static SchemaReference[] Read(JsonElement list)
    {
        var references = new SchemaReference[list.Require("references", JsonValueKind.Array).GetArrayLength()];
        int count = 0;
        foreach (JsonElement item in list.EnumerateArray())
        {
            string? name = item.Require("references[]", JsonValueKind.Object).Text("name"), subject = item.Text("subject");
            references[count++] = new(name ?? "", subject ?? "", name is null || subject is null ? 0 : item.Number("version") ?? 0);
        }

        return references;
    }
}
