using System.Globalization;

namespace Compat.Testing.Tests.Flakes;

/// <summary>The command line of <see cref="FlakeCommand"/>.</summary>
internal sealed record FlakeOptions(int Rounds = 100, int Parallel = 8, int Seed = 1, bool HasPauses = false, bool IsQuick = false, bool RunsTwins = false)
{
    public const string Pauses = "--pauses";

    public const string Usage = """
        flakes [OPTIONS] repeats the recipes of the testing guide, and counts wrong verdicts.
          --rounds N     how often the recipes run (100)
          --parallel N   how many clusters run at a time (8)
          --seed N       selects the order of the recipes and the pauses (1)
          --pauses       freezes the process for 2 to 12 s, after every 2 to 8 s; not on Windows
          --quick        gives the clients the guide's short timers
          --twins        runs the faulty twins, each on its own cluster
        """;

    /// <exception cref="FormatException">An argument is wrong.</exception>
    public static FlakeOptions Parse(string[] arguments)
    {
        var options = new FlakeOptions();
        var rest = new Queue<string>(arguments);
        while (rest.TryDequeue(out string? name))
        {
            options = name switch
            {
                "--rounds" => options with { Rounds = TakeNumber(name, max: 100_000) },
                "--parallel" => options with { Parallel = TakeNumber(name, max: 200) },
                "--seed" => options with { Seed = TakeNumber(name, max: int.MaxValue) },
                Pauses when OperatingSystem.IsWindows() => throw new FormatException($"{Pauses} needs Linux or macOS."),
                Pauses => options with { HasPauses = true },
                "--quick" => options with { IsQuick = true },
                "--twins" => options with { RunsTwins = true },
                _ => throw new FormatException($"There is no option {name}."),
            };
        }

        return options;

        int TakeNumber(string option, int max) =>
            rest.TryDequeue(out string? text) && int.TryParse(text, CultureInfo.InvariantCulture, out int number) && number >= 1 && number <= max
                ? number
                : throw new FormatException($"{option} needs a number from 1 to {max}.");
    }
}
