using System.Diagnostics.CodeAnalysis;

namespace Compat.Testing.Cluster;

/// <summary>Shows warnings to the author of a test, without a reference to a test framework.</summary>
internal static class TestWarnings
{
    /// <summary>NUnit, MSTest and TUnit add standard error to a test's output. xunit does not, but its version 3 has warnings.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "If the members were trimmed, standard error still has the warning.")]
    public static void Show(string warning)
    {
        Console.Error.WriteLine($"compat: warning: {warning}");
        object? context = Type.GetType("Xunit.TestContext, xunit.v3.core")?.GetProperty("Current")?.GetValue(null);
        context?.GetType().GetMethod("AddWarning", [typeof(string)])?.Invoke(context, [warning]);
    }
}
