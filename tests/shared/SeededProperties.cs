// The build for .NET 8 has no CsCheck.
#if NET10_0_OR_GREATER
using CsCheck;

namespace Compat.Tests;

/// <summary>Checks a property with one case for each seed of <see cref="TestSeeds"/>. CsCheck's own seed fixes only the first case.</summary>
internal static class SeededProperties
{
    private const int DefaultCases = 100;
    private const int QuickCases = 300;

    /// <summary>Checks <paramref name="iter"/> cases, or at most <paramref name="quick"/> in a quick run.</summary>
    public static void ForAll<T>(this Gen<T> gen, Action<T> assert, int iter = DefaultCases, int quick = QuickCases)
    {
        // CsCheck_Seed repeats a shrunk case.
        if (Check.Seed is not null)
        {
            gen.Sample(assert, iter: 1, threads: 1);
            return;
        }

        TestSeeds.Run(Math.Min(quick, iter), iter, seed =>
        {
            T value = gen.Generate(SourceOf(seed), null, out _);
            try
            {
                assert(value);
            }
            catch (Exception)
            {
                // CsCheck shrinks the case and throws. If it cannot repeat the failure, the first one still counts.
                gen.Sample(assert, seed: SourceOf(seed).ToString(), iter: iter, threads: 1);
                throw;
            }
        });
    }

    public static void ForAll<T>(this Gen<T> gen, Func<T, bool> holds, int iter = DefaultCases) =>
        gen.ForAll(value => Assert.True(holds(value)), iter);

    public static void ForAll<T1, T2>(this Gen<(T1, T2)> gen, Action<T1, T2> assert, int iter = DefaultCases) =>
        gen.ForAll(value => assert(value.Item1, value.Item2), iter);

    public static void ForAll<T1, T2>(this Gen<(T1, T2)> gen, Func<T1, T2, bool> holds, int iter = DefaultCases) =>
        gen.ForAll(value => holds(value.Item1, value.Item2), iter);

    public static void ForAll<T1, T2, T3>(this Gen<(T1, T2, T3)> gen, Action<T1, T2, T3> assert, int iter = DefaultCases) =>
        gen.ForAll(value => assert(value.Item1, value.Item2, value.Item3), iter);

    public static void ForAll<T1, T2, T3>(this Gen<(T1, T2, T3)> gen, Func<T1, T2, T3, bool> holds, int iter = DefaultCases) =>
        gen.ForAll(value => holds(value.Item1, value.Item2, value.Item3), iter);

    public static void ForAll<T1, T2, T3, T4>(this Gen<(T1, T2, T3, T4)> gen, Action<T1, T2, T3, T4> assert, int iter = DefaultCases) =>
        gen.ForAll(value => assert(value.Item1, value.Item2, value.Item3, value.Item4), iter);

    public static void ForAll<T1, T2, T3, T4>(this Gen<(T1, T2, T3, T4)> gen, Func<T1, T2, T3, T4, bool> holds, int iter = DefaultCases) =>
        gen.ForAll(value => holds(value.Item1, value.Item2, value.Item3, value.Item4), iter);

    // Consecutive states of a PCG would begin with similar values.
    private static PCG SourceOf(int seed) => new(1, (ulong)new Random(seed).NextInt64());
}
#endif
