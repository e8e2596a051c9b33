namespace Compat.Sequences.Tests;

/// <summary>Gives the parts of an answer an order that does not depend on the broker.</summary>
internal static class AnswerParts
{
    public static string[] Sorted(this IEnumerable<string> names) => [.. names.Order(StringComparer.Ordinal)];

    /// <summary>The names of the errors at any depth.</summary>
    public static string[] Errors(this IResponse response) => (response.FindErrors() ?? []).Select(error => error.Code.KafkaName()).Distinct().Sorted();

    public static string FirstError(this IResponse response) => response.Errors().FirstOrDefault("NONE");
}
