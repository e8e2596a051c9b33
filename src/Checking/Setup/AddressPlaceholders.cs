using System.Text.RegularExpressions;

namespace Compat.Checking.Setup;

/// <summary>The placeholders in the application's command. Other braces and shell variables stay, because it may be a script.</summary>
internal static partial class AddressPlaceholders
{
    public const string Http = "{http}";

    public static bool Names(string text, string placeholder) => Pattern().Matches(text).Any(found => found.Value == placeholder);

    public static string Fill(string text, string bootstrap, string http) =>
        Pattern().Replace(text, found => found.Value == Http ? http : bootstrap);

    [GeneratedRegex(@"(?<!\$)\{(bootstrap|http)\}")]
    private static partial Regex Pattern();
}
