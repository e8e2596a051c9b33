using System.Globalization;

namespace Compat.Text.Settings;

/// <summary>What a setting's value must satisfy beyond its type.</summary>
public sealed class ConfigRule
{
    // A range has only its bounds. Most rules are ranges, and every start creates them, so their texts are formatted on demand.
    private readonly double _minimum;
    private readonly double _maximum = double.PositiveInfinity;
    private readonly string? _description;
    private readonly Func<object?, string?>? _check;

    /// <summary>A rule.</summary>
    /// <param name="description">The valid values in the notation of Kafka's documentation.</param>
    /// <param name="check">The problem with a parsed value, or null if there is none.</param>
    public ConfigRule(string description, Func<object?, string?> check) => (_description, _check) = (description, check);

    private ConfigRule(double minimum, double maximum) => (_minimum, _maximum) = (minimum, maximum);

    /// <summary>The valid values, as Kafka's documentation writes them.</summary>
    public string Description => _description ?? (double.IsPositiveInfinity(_maximum) ? $"[{Text(_minimum)},...]" : $"[{Text(_minimum)},...,{Text(_maximum)}]");

    /// <summary>Whether the value is a list whose repeated entries count once, as in Kafka.</summary>
    internal bool DropsRepetitions { get; private init; }

    /// <summary>The problem with a parsed value, or null if there is none.</summary>
    public string? ProblemWith(object? value)
    {
        if (_check is not null)
        {
            return _check(value);
        }

        if (value is null)
        {
            return "Value must be non-null";
        }

        if (Number(value) < _minimum)
        {
            return $"Value must be at least {Text(_minimum)}";
        }

        return Number(value) > _maximum ? $"Value must be no more than {Text(_maximum)}" : null;
    }

    /// <summary>A number of at least <paramref name="minimum"/>; null is refused.</summary>
    public static ConfigRule AtLeast(double minimum) => new(minimum, double.PositiveInfinity);

    /// <summary>A number in a closed range; null is refused.</summary>
    public static ConfigRule Between(double minimum, double maximum) => new(minimum, maximum);

    /// <summary>An integer in a closed range, or one special value outside of it.</summary>
    public static ConfigRule BetweenOr(int minimum, int maximum, int other) => new($"[{minimum},...,{maximum}] or {other}", value =>
        value is int number && (number == other || (number >= minimum && number <= maximum)) ? null
        : $"Value must be between {minimum} and {maximum} or equal to {other}");

    /// <summary>One of the given texts.</summary>
    public static ConfigRule OneOf(params string[] allowed) =>
        new($"[{string.Join(", ", allowed)}]", value =>
            value is string text && allowed.Contains(text) ? null : $"String must be one of: {string.Join(", ", allowed)}");

    /// <summary>One of the given texts, in any case.</summary>
    public static ConfigRule OneOfIgnoringCase(params string[] allowed) =>
        new($"(case insensitive) [{string.Join(", ", allowed)}]", value =>
            value is string text && allowed.Contains(text, StringComparer.OrdinalIgnoreCase) ? null
            : $"String must be one of (case insensitive): {string.Join(", ", allowed)}");

    /// <summary>Null, or a text with at least one character.</summary>
    public static ConfigRule NotEmpty() => new("non-empty string", value => value is "" ? "String must be non-empty" : null);

    /// <summary>A list without empty elements, each one of <paramref name="allowed"/> unless that is empty.</summary>
    public static ConfigRule ListOf(bool mayBeEmpty, bool mayBeNull, params string[] allowed) =>
        new(allowed.Length == 0 ? string.Empty : $"[{string.Join(", ", allowed)}]", value => ProblemWithList(value, mayBeEmpty, mayBeNull, allowed))
        {
            DropsRepetitions = true,
        };

    internal ConfigRule WithoutMaximum() => _check is null ? AtLeast(_minimum) : this;

    // A double is exact enough to compare long.MaxValue with a bound.
    private static double Number(object value) => Convert.ToDouble(value, CultureInfo.InvariantCulture);

    private static string Text(double bound) => bound.ToString("0.################", CultureInfo.InvariantCulture);

    private static string? ProblemWithList(object? value, bool mayBeEmpty, bool mayBeNull, string[] allowed)
    {
        if (value is not string[] list)
        {
            return mayBeNull ? null : "values must not be null";
        }

        if (list.Length == 0 && !mayBeEmpty)
        {
            return $"must not be empty. Valid values include: {(allowed.Length == 0 ? "any non-empty value" : string.Join(", ", allowed))}";
        }

        if (list.Contains(string.Empty))
        {
            return "values must not be empty";
        }

        return allowed.Length == 0 || list.All(allowed.Contains) ? null : $"String must be one of: {string.Join(", ", allowed)}";
    }
}
