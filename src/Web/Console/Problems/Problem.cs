using System.Text.Json.Serialization;
using Compat.Web.Console.Api;

namespace Compat.Web.Console.Problems;

/// <summary>Something that is wrong now, as a line of the overview. An area reports only what the caller may know.</summary>
/// <param name="Message">What is wrong, in one sentence.</param>
/// <param name="Remedy">What to do about it, in one sentence.</param>
/// <param name="Link">The page with the details, as the part of its address after <c>#/</c>.</param>
internal sealed record Problem(string Message, string Remedy, string Link)
{
    /// <summary>The most problems that an area needs to report.</summary>
    public const int Limit = 20;

    public Severity Severity { get; init; } = Severity.Warning;

    /// <summary>The kind of problem, such as <c>crash-loop</c>.</summary>
    public string? Code { get; init; }

    /// <summary>The name by which its effects refer to it, such as <c>groups/billing</c>.</summary>
    public string? Id { get; init; }

    /// <summary>The <see cref="Id"/> of the problem that causes this one. That problem may be absent from the list.</summary>
    public string? Cause { get; init; }

    /// <summary>The names in the message that have a page, in the message's order.</summary>
    public IReadOnlyList<LinkedName> Names { get; init; } = [];

    /// <summary>The remedy as a button, if the caller may apply it.</summary>
    public ProblemAction? Action { get; init; }

    /// <summary>Further ids, for a line that stands for many topics. They are not in the JSON.</summary>
    internal IEnumerable<string> Aliases { get; init; } = [];

    /// <summary>The link to the page of a topic, group or client.</summary>
    public static string LinkTo(string page, string name) => $"{page}/{Uri.EscapeDataString(name)}";
}

[JsonConverter(typeof(KebabCaseConverter<Severity>))]
internal enum Severity
{
    /// <summary>A node is down, or records cannot be written or are not processed.</summary>
    Outage,

    /// <summary>Something is degraded, or probably broken.</summary>
    Warning,

    /// <summary>It may be intended.</summary>
    Hint,
}

/// <summary>A part of a message, and the address of its page after <c>#/</c>.</summary>
internal sealed record LinkedName(string Text, string Link);

/// <summary>A button, and the address after <c>#/</c> that opens the preview of its change.</summary>
internal sealed record ProblemAction(string Label, string Link);
