namespace Compat.Schemas.Json.Loading;

/// <summary>Resolves URI references as RFC 3986 does. <see cref="Uri"/> refuses relative bases, and rewrites names that the registry must compare as text.</summary>
internal static class UriReference
{
    /// <summary>The part before the fragment.</summary>
    public static string Address(string reference) => reference.IndexOf('#') is >= 0 and var hash ? reference[..hash] : reference;

    /// <summary>The decoded fragment; empty if there is none.</summary>
    public static string Fragment(string reference) => reference.IndexOf('#') is >= 0 and var hash ? Uri.UnescapeDataString(reference[(hash + 1)..]) : "";

    /// <summary>Resolves an address against a base, which may be empty or relative.</summary>
    public static string Resolve(string baseUri, string address)
    {
        if (address.Length == 0)
        {
            return baseUri;
        }

        string path = baseUri.IndexOf('?') is >= 0 and var query ? baseUri[..query] : baseUri;
        int start = PathStart(path);
        return WithoutDots(
            SchemeLength(address) > 0 ? address
            : address.StartsWith("//", StringComparison.Ordinal) ? path[..SchemeLength(path)] + address
            : address[0] == '/' ? path[..start] + address
            : address[0] == '?' ? path + address
            : start == path.Length && path.Contains("//", StringComparison.Ordinal) ? path + "/" + address
            : path[..Math.Max(start, path.LastIndexOf('/') + 1)] + address);
    }

    private static int SchemeLength(string uri) => uri.AsSpan().IndexOfAny(":/?") is > 0 and var end && uri[end] == ':' ? end + 1 : 0;

    private static int PathStart(string uri)
    {
        int start = SchemeLength(uri);
        return !uri.AsSpan(start).StartsWith("//") ? start : uri.IndexOf('/', start + 2) is >= 0 and var slash ? slash : uri.Length;
    }

    private static string WithoutDots(string uri)
    {
        int start = PathStart(uri);
        var kept = new List<string>();
        foreach (string segment in uri[start..].Split('/'))
        {
            // A relative name keeps its leading "..", because "../a.json" and "a.json" may be two references.
            if (segment == ".." && kept is not ([] or [.., ".."]))
            {
                kept.RemoveRange(kept.Count - 1, kept is [""] ? 0 : 1);
            }
            else if (segment != ".")
            {
                kept.Add(segment);
            }
        }

        return uri[..start] + string.Join('/', kept);
    }
}
