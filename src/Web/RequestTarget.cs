namespace Compat.Web;

/// <summary>The decoded path and query of a request. ASP.NET Core's own path cannot tell <c>a%2Fb</c> from <c>a%252Fb</c>, and a group or a subject may have either name.</summary>
internal sealed class RequestTarget
{
    private readonly string[] _query;

    /// <param name="raw">The target as the client sent it.</param>
    public RequestTarget(string raw)
    {
        int question = raw.IndexOf('?');
        _query = question < 0 ? [] : raw[(question + 1)..].Split('&');
        RawQuery = question < 0 ? "" : raw[question..];
        string path = question < 0 ? raw : raw[..question];

        // A request for a proxy has the scheme and the host too.
        string[] segments = path.Split('/', StringSplitOptions.RemoveEmptyEntries);
        segments = path.StartsWith('/') || segments.Length < 2 ? segments : segments[2..];
        Segments = Array.ConvertAll(segments, Uri.UnescapeDataString);
        EndsWithSlash = path.EndsWith('/');

        // A proxy may leave its prefix in the path.
        for (int index = 0; ApiPath is null && index + 1 < segments.Length; index++)
        {
            if (segments[index] == "api" && segments[index + 1] == "v1")
            {
                ApiPath = WithSegmentsOfQuery(Segments[(index + 2)..]);
                RawApiPath = string.Join('/', segments[(index + 2)..]);
            }
        }
    }

    public string[] Segments { get; }

    public bool EndsWithSlash { get; }

    /// <summary>The segments after <c>api/v1</c>; null for a request outside the console's API.</summary>
    public string[]? ApiPath { get; }

    /// <summary><see cref="ApiPath"/> as the client encoded it.</summary>
    public string RawApiPath { get; } = "";

    /// <summary>The query with its question mark, or an empty string.</summary>
    public string RawQuery { get; }

    /// <summary>The names of the query parameters.</summary>
    public IEnumerable<string> Names => _query.Select(pair => pair.Split('=')[0]);

    public List<string> Values(string name)
    {
        List<string> values = [];
        foreach (string pair in _query)
        {
            if (pair.StartsWith(name, StringComparison.Ordinal) && (pair.Length == name.Length || pair[name.Length] == '='))
            {
                values.Add(pair.Length == name.Length ? "" : Uri.UnescapeDataString(pair[(name.Length + 1)..].Replace('+', ' ')));
            }
        }

        return values;
    }

    /// <summary>Replaces each segment <c>-</c> by the next parameter <c>segment</c>. Proxies rewrite slashes and dots in a path.</summary>
    private string[] WithSegmentsOfQuery(string[] path)
    {
        var names = new Queue<string>(Values("segment"));
        return Array.ConvertAll(path, segment => segment == "-" && names.TryDequeue(out string? name) ? name : segment);
    }
}
