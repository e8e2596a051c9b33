namespace Compat.Seeding.Sources;

/// <summary>Seed data is invalid or cannot be applied. The message is one line for the user.</summary>
public sealed class SeedException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>An error of the form <c>file:line: reason</c>. A line below 1 is left out.</summary>
    public static SeedException At(string file, long line, string reason, Exception? inner = null) =>
        new(line > 0 ? $"{file}:{line}: {reason}" : $"{file}: {reason}", inner);
}
