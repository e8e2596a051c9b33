namespace Compat.Schemas.Json.Loading;

/// <summary>The versions of JSON Schema, oldest first.</summary>
internal enum Draft
{
    V4,
    V6,
    V7,
    V2019,
    V2020,
}

/// <summary>The URLs of the drafts' meta-schemas.</summary>
internal static class Drafts
{
    /// <summary>The draft that a URL names, or <paramref name="otherwise"/>.</summary>
    public static Draft Of(string? url, Draft otherwise) => TryFind(url, out Draft draft) ? draft : otherwise;

    /// <summary>Finds the draft of a meta-schema, or of one of its vocabularies.</summary>
    public static bool TryFind(string? url, out Draft draft)
    {
        const string Site = "://json-schema.org/";
        string path = url is not null && (url.StartsWith("http" + Site, StringComparison.Ordinal) || url.StartsWith("https" + Site, StringComparison.Ordinal))
            ? url[(url.IndexOf(':') + Site.Length)..].TrimEnd('#')
            : "";
        draft = path switch
        {
            "schema" or "draft-04/schema" => Draft.V4,
            "draft-06/schema" => Draft.V6,
            _ when path == "draft/2019-09/schema" || path.StartsWith("draft/2019-09/meta/", StringComparison.Ordinal) => Draft.V2019,
            _ when path == "draft/2020-12/schema" || path.StartsWith("draft/2020-12/meta/", StringComparison.Ordinal) => Draft.V2020,
            _ => Draft.V7,
        };
        return draft != Draft.V7 || path == "draft-07/schema";
    }

    public static string IdKeyword(this Draft draft) => draft == Draft.V4 ? "id" : "$id";
}
