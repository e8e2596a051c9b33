namespace Compat.Web.Console.Problems;

/// <summary>Something that is wrong now, as a line of the overview. An area reports only what the caller may know.</summary>
/// <param name="Message">What is wrong, in one sentence.</param>
/// <param name="Remedy">What to do about it, in one sentence.</param>
/// <param name="Link">The page with the details, as the part of its address after <c>#/</c>.</param>
internal sealed record Problem(string Message, string Remedy, string Link)
{
    /// <summary>The most problems that an area needs to report.</summary>
    public const int Limit = 20;

    /// <summary>The link to the page of a topic, group or client.</summary>
    public static string LinkTo(string page, string name) => $"{page}/{Uri.EscapeDataString(name)}";
}
