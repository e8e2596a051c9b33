using System.Text.RegularExpressions;
using Compat.Schemas.Formats;

namespace Compat.Schemas.Json.Loading;

/// <summary>A regular expression of a schema, limited in time and memory. The first match compiles it. Thread-safe.</summary>
/// <remarks>
/// Matching runs on .NET's NonBacktracking engine, whose time is linear in the input. The backtracking engine takes over for lookarounds, back references and
/// automata that are too large.
/// </remarks>
internal sealed class SchemaPattern(string text)
{
    public const int MaxLength = 50_000;

    private const long MaxAutomatonBytes = 32 << 20;
    private const int TimeoutMs = 250;

    // An attempt also times out when the process is paused or starved, which must not change the result.
    private const int MaxAttempts = 4;

    private Regex? _regex;
    private bool _backtracks;
    private long _allocatedBytes;

    public string Text => text;

    /// <summary>Why the pattern is invalid; null if it is valid.</summary>
    public string? SyntaxError()
    {
        try
        {
            _ = Compile(new PatternTranslation(text), RegexOptions.None);
            return null;
        }
        catch (RegexParseException invalid)
        {
            // The message begins with the translated pattern, which the user has never seen.
            int offset = invalid.Message.LastIndexOf("' at offset ", StringComparison.Ordinal);
            return offset < 0 ? "its syntax is wrong." : SchemaJson.Printable(invalid.Message[(invalid.Message.IndexOf('.', offset) + 1)..].Trim(), 100);
        }
        catch (SchemaException tooLong)
        {
            return tooLong.Message;
        }
    }

    /// <summary>Whether the pattern matches a part of the input.</summary>
    /// <exception cref="SchemaException">The pattern cannot be evaluated, or the budget is used up.</exception>
    public bool Matches(string input, WorkBudget budget)
    {
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            try
            {
                // The engines take turns, each with two attempts in a row.
                if (attempt == MaxAttempts / 2)
                {
                    _backtracks = !_backtracks;
                    _regex = null;
                }

                Regex regex = _regex ??= Compile();
                if ((regex.Options & RegexOptions.NonBacktracking) == 0)
                {
                    budget.Spend(100);
                    return regex.IsMatch(input);
                }

                // If this engine times out at the last character, it does not throw but ignores that character. So the first run only builds the states.
                _ = regex.IsMatch(input);
                return regex.IsMatch(input);
            }
            catch (RegexMatchTimeoutException)
            {
                budget.Spend(WorkBudget.MaxSteps / 20);
            }
            finally
            {
                long allocated = GC.GetAllocatedBytesForCurrentThread() - before;
                if (Interlocked.Add(ref _allocatedBytes, allocated) > MaxAutomatonBytes)
                {
                    _regex = null;
                    _allocatedBytes = 0;
                }

                // Building an automaton is the expensive part, and its memory is a measure of that work.
                budget.Spend(1 + (input.Length / 16) + (allocated / 32));
            }
        }

        throw new SchemaException($"The pattern {SchemaJson.Quote(text)} takes longer than {TimeoutMs} ms for {SchemaJson.Quote(input)}. Simplify the pattern.");
    }

    private static Regex Compile(PatternTranslation translation, RegexOptions options) =>
        new(translation.Result, options | RegexOptions.CultureInvariant, TimeSpan.FromMilliseconds(TimeoutMs));

    private Regex Compile()
    {
        var translation = new PatternTranslation(text);
        if ((translation.Unsupported ?? SyntaxError()) is { } problem)
        {
            throw new SchemaException($"The pattern {SchemaJson.Quote(text)} cannot be evaluated: {problem}");
        }

        try
        {
            return Compile(translation, _backtracks ? RegexOptions.None : RegexOptions.NonBacktracking);
        }
        catch (NotSupportedException)
        {
            return Compile(translation, RegexOptions.None);
        }
    }
}
