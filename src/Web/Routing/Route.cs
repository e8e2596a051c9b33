namespace Compat.Web.Routing;

/// <summary>A method and a path pattern, such as <c>topics/{topic}</c>.</summary>
/// <param name="method">The method, or <see cref="AnyMethod"/>. GET includes HEAD.</param>
/// <param name="pattern"><c>{name}</c> matches one segment, and a final <c>**</c> matches one or more.</param>
public abstract class Route(string method, string pattern)
{
    /// <summary>Matches all methods.</summary>
    public const string AnyMethod = "*";

    private const string AnyRest = "**";

    /// <summary>The method.</summary>
    public string Method => method;

    /// <summary>The pattern.</summary>
    public string Pattern => pattern;

    internal string[] Segments { get; } = pattern.Split('/', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>The segments of a matching path, with the names that the pattern gives them.</summary>
    public IEnumerable<KeyValuePair<string, string>> ValuesOf(string[] path)
    {
        for (int index = 0; index < Segments.Length; index++)
        {
            if (Segments[index] is ['{', .. var name, '}'])
            {
                yield return new(name, path[index]);
            }
        }
    }

    internal bool Takes(string requested) => method == AnyMethod || method == requested || (method == "GET" && requested == "HEAD");

    internal bool Matches(string[] path)
    {
        if (path.Length < Segments.Length)
        {
            return false;
        }

        for (int index = 0; index < Segments.Length; index++)
        {
            if (Segments[index] == AnyRest)
            {
                return true;
            }

            if (!Segments[index].StartsWith('{') && Segments[index] != path[index])
            {
                return false;
            }
        }

        return path.Length == Segments.Length;
    }
}

/// <summary>A route with the kind of handler that its site calls.</summary>
public class Route<THandler>(string method, string pattern, THandler handler) : Route(method, pattern)
    where THandler : Delegate
{
    /// <summary>Answers the requests.</summary>
    public THandler Handler => handler;
}
