using System.Globalization;
using Xunit.Sdk;

namespace Compat.Sequences.Tests;

/// <summary>The commands `record` and `replay`.</summary>
internal sealed class SequenceCommand
{
    private const string Usage = """
        Usage: dotnet run -c Release --project tests/sequences -- record|replay [FAMILY...] [OPTION...]

          --recordings FOLDER    default: artifacts/sequences for record, and the repository's for replay
          --seeds FIRST[-LAST]   default: 1-40 for record, and all for replay. With one seed, a failure shows its steps.
          --steps COUNT          the length of a new sequence; default: 80
          --kafka FOLDER         records or replays on this unpacked release of Apache Kafka, instead of Compat
          --binary FILE          a binary of Compat; default: the build's own
          --override NAME=VALUE  a setting for the replay's broker
          --kill                 restarts the replay's broker with SIGKILL
          --patient              replays with the longer pauses of a second attempt, which suit Kafka
        """;

    private readonly List<Family> _families = [];
    private readonly List<string> _overrides = [];
    private BrokerProgram _compat = BrokerProgram.ForCompat();
    private BrokerProgram? _kafka;
    private string? _folder;
    private int[]? _seeds;
    private int _steps = 80;
    private bool _kills;
    private Pace _pace = Pace.Quick;

    private IEnumerable<Family> Families => _families.Count > 0 ? _families.Distinct() : Family.All;

    public static async Task<int> RunAsync(string[] arguments, TextWriter output)
    {
        try
        {
            SequenceCommand command = new();
            command.Parse(new(arguments[1..]));
            bool hasPassed = arguments[0] == "record" ? await command.RecordAsync(output) : await command.ReplayAsync(output);
            return hasPassed ? 0 : 1;
        }
        catch (FormatException e)
        {
            output.WriteLine($"error: {e.Message}\n\n{Usage}");
            return 2;
        }
        catch (Exception e) when (e is IOException or XunitException)
        {
            output.WriteLine($"error: {e.Message}");
            return 1;
        }
    }

    private static int Number(string text) =>
        int.TryParse(text, CultureInfo.InvariantCulture, out int number) && number > 0 ? number : throw new FormatException($"'{text}' is not a positive number.");

    private static int[] Range(string text) => Array.ConvertAll(text.Split('-'), Number) switch
    {
        [int seed] => [seed],
        [int first, int last] when first <= last => [.. Enumerable.Range(first, last - first + 1)],
        _ => throw new FormatException($"'{text}' is not a range such as 1-40."),
    };

    private void Parse(Queue<string> words)
    {
        while (words.TryDequeue(out string? word))
        {
            switch (word)
            {
                case "--recordings":
                    _folder = ValueOf(word);
                    break;
                case "--seeds":
                    _seeds = Range(ValueOf(word));
                    break;
                case "--steps":
                    _steps = Number(ValueOf(word));
                    break;
                case "--kafka":
                    _kafka = BrokerProgram.ForKafka(ValueOf(word));
                    break;
                case "--binary":
                    _compat = BrokerProgram.ForCompat(Path.GetFullPath(ValueOf(word)));
                    break;
                case "--override":
                    _overrides.Add(ValueOf(word));
                    break;
                case "--kill":
                    _kills = true;
                    break;
                case "--patient":
                    _pace = Pace.Patient;
                    break;
                case ['-', ..]:
                    throw new FormatException($"There is no option {word}.");
                default:
                    _families.Add(Family.Named(word));
                    break;
            }
        }

        string ValueOf(string option) => words.TryDequeue(out string? value) ? value : throw new FormatException($"{option} needs a value.");
    }

    private async Task<bool> RecordAsync(TextWriter output)
    {
        string folder = Directory.CreateDirectory(_folder ?? Path.Combine(Paths.Repository, "artifacts", "sequences")).FullName;
        Sequence[] plans = [.. Families.SelectMany(_ => _seeds ?? Range("1-40"), (family, seed) => family.Plan(seed, _steps))];
        output.WriteLine($"Recording {plans.Length} sequences from {(_kafka is null ? "Compat" : "Kafka")}.");
        (Sequence[] sequences, string[] failures) = await SequenceRecorder.RecordAsync(_kafka ?? _compat, _compat, plans);
        Array.ForEach(failures, failure => output.WriteLine($"FAILED while recording: {failure}"));
        if (failures.Length > 0)
        {
            return false;
        }

        SequenceFiles.Write(folder, sequences);
        foreach (IGrouping<string, Sequence> family in sequences.GroupBy(sequence => sequence.Family))
        {
            output.WriteLine($"{family.Key}: {family.Sum(sequence => sequence.Steps.Length)} steps");
        }

        output.WriteLine($"Wrote {sequences.Sum(sequence => sequence.Steps.Length)} of {plans.Length * _steps} planned steps to {folder}.");
        return await ReplayAsync(_compat, folder, output);
    }

    private Task<bool> ReplayAsync(TextWriter output) => ReplayAsync(_kafka ?? _compat, _folder ?? SequenceFiles.KafkaFolder, output);

    private async Task<bool> ReplayAsync(BrokerProgram program, string folder, TextWriter output)
    {
        Sequence[] sequences = [.. SequenceFiles.Read(folder).Where(each => Families.Contains(Family.Named(each.Family)) && _seeds?.Contains(each.Seed) != false)];
        if (sequences.Length == 0)
        {
            throw new FormatException($"{folder} has no sequence of these families and seeds.");
        }

        SequenceReplay replay = await SequenceReplay.RunAsync(program with { Settings = [.. program.Settings, .. _overrides], IsKilled = _kills }, sequences, _pace);
        output.WriteLine(replay.Report(showsSteps: _seeds is [_]));
        return replay.HasPassed;
    }
}
