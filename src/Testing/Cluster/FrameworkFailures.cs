namespace Compat.Testing.Cluster;

/// <summary>
/// Notices the failed assertions of a test framework. Under <c>await using</c>, a missed fault replaces such a failure, which often is the
/// reason why the fault has missed.
/// </summary>
internal static class FrameworkFailures
{
    private static readonly AsyncLocal<Action<Exception>?> Observer = new();

    static FrameworkFailures() => AppDomain.CurrentDomain.FirstChanceException += (_, thrown) =>
    {
        if (Observer.Value is { } observe && (IsAssertion(thrown.Exception.GetType()) || IsSkip(thrown.Exception)))
        {
            observe(thrown.Exception);
        }
    };

    /// <summary>Observes the rest of the calling method, and what it calls.</summary>
    public static void Observe(Action<Exception> observe) => Observer.Value = observe;

    /// <summary>Whether a test has skipped itself, in xunit, NUnit, MSTest or TUnit.</summary>
    public static bool IsSkip(Exception thrown) =>
        thrown.GetType().Name is "SkipException" or "IgnoreException" or "InconclusiveException" or "AssertInconclusiveException" or "SkipTestException";

    // NUnit, MSTest, TUnit and the assertion libraries have that word in the names of their exceptions.
    private static bool IsAssertion(Type type) =>
        type != typeof(KafkaAssertionException) && (type.Namespace == "Xunit.Sdk" || type.Name.Contains("Assert", StringComparison.Ordinal));
}
