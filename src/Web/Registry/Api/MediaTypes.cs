using System.Globalization;

namespace Compat.Web.Registry.Api;

/// <summary>The media types of requests and responses. All of them are JSON.</summary>
internal static class MediaTypes
{
    public const string V1 = "application/vnd.schemaregistry.v1+json";
    private const string Unversioned = "application/vnd.schemaregistry+json";
    private const string Json = "application/json";

    public static bool CanRead(string? contentType)
    {
        ReadOnlySpan<char> type = Before(contentType, ';', out _);
        return type.IsEmpty || Is(type, V1) || Is(type, Json) || Is(type, Unversioned) || Is(type, "application/octet-stream") || Is(type, "*/*");
    }

    /// <summary>The type that an Accept header rates highest, or null if it accepts none. Among equals, the registry's own type wins.</summary>
    public static string? Choose(string accept)
    {
        if (accept is "" or V1 or "*/*")
        {
            return V1;
        }

        double v1 = Quality(accept, V1), unversioned = Quality(accept, Unversioned), json = Quality(accept, Json);
        return Math.Max(v1, Math.Max(unversioned, json)) is var best && best <= 0 ? null : v1 == best ? V1 : unversioned == best ? Unversioned : Json;
    }

    /// <summary>The quality of the most specific range that covers a type.</summary>
    private static double Quality(ReadOnlySpan<char> ranges, string type)
    {
        double quality = 0;
        int closest = 0;
        while (!ranges.IsEmpty)
        {
            ReadOnlySpan<char> range = Before(Before(ranges, ',', out ranges), ';', out ReadOnlySpan<char> parameters);
            int closeness = Is(range, type) ? 3 : Is(range, "application/*") ? 2 : range is "*/*" or "*" ? 1 : 0;
            if (closeness > closest)
            {
                closest = closeness;
                quality = 1;
                while (!parameters.IsEmpty)
                {
                    if (Before(parameters, ';', out parameters) is ['q' or 'Q', '=', .. var value]
                        && double.TryParse(value, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out double given) && given <= 1)
                    {
                        quality = given;
                    }
                }
            }
        }

        return quality;
    }

    private static ReadOnlySpan<char> Before(ReadOnlySpan<char> text, char separator, out ReadOnlySpan<char> rest)
    {
        int end = text.IndexOf(separator);
        rest = end < 0 ? default : text[(end + 1)..];
        return (end < 0 ? text : text[..end]).Trim();
    }

    private static bool Is(ReadOnlySpan<char> type, string other) => type.Equals(other, StringComparison.OrdinalIgnoreCase);
}
