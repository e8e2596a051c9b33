using System.CommandLine;
using Compat.Log.States;
using Compat.Seeding.Saving;
using Compat.Wire.Records;

namespace Compat.Server;

/// <summary>The command line of <c>compat save</c> and <c>compat restore</c>.</summary>
/// <param name="Request">What to do.</param>
/// <param name="File">The state's path; null for a standard stream, and for an undo.</param>
/// <param name="Broker">The broker's options, which locate its data.</param>
internal sealed record StateArguments(StateRequest Request, string? File, CommandLine Broker)
{
    public const string SaveDescription = "Writes the topics, records, groups and ACLs of a running or stopped broker to one file.";
    public const string RestoreDescription = "Replaces the state of a running or stopped broker with a saved one.";

    // Stands for "-", which the parser would take for an option. No argument can contain this character.
    private const string StandardStream = "\0";

    /// <summary>Reads the arguments. Returns null if they ask for help, which it then writes to <paramref name="output"/>.</summary>
    /// <exception cref="FormatException">An argument is wrong.</exception>
    public static StateArguments? Parse(string name, IEnumerable<string> arguments, TextWriter output)
    {
        bool isSave = name == "save";
        var path = new Argument<string>("FILE")
        {
            Description = isSave ? $"a name that ends with {StateWriter.Endings}; - is standard output" : "a file of compat save or compat pull; - is standard input",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var command = new Command(name, $"{(isSave ? SaveDescription : RestoreDescription)}\nIt finds the broker by its data directory, with the broker's options and environment.") { path };
        Option<bool>? passwords = isSave ? command.AddFlag("--with-passwords", "also save the SCRAM credentials") : null;
        Option<bool>? undo = isSave ? null : command.AddFlag("--undo", "go back to the state before the last restore; takes no FILE");
        Option<bool>? add = isSave ? null : command.AddFlag("--add", "keep everything, and add the topics that are missing");
        Option<string[]>[] values =
        [
            command.AddValue("--port", "PORT", "the broker's --port"),
            command.AddValue("--config", "FILE", "the broker's --config"),
            command.AddValue("--override", "NAME=VALUE", "the broker's --override, such as log.dirs=DIRECTORY"),
            command.AddValue("--brokers", "N", "the broker's --brokers; needed only if the directory also has a single broker's data"),
        ];
        Option<bool> ephemeral = command.AddFlag("--ephemeral", "the broker runs with --ephemeral; --port chooses among several");
        if (Arguments.Parse(command, [.. arguments.Select(argument => argument == "-" ? StandardStream : argument)], output, Unknown) is not { } result)
        {
            return null;
        }

        string? file = result.GetValue(path);
        RestoreMode? mode = isSave ? null : Has(undo) ? RestoreMode.Undo : Has(add) ? RestoreMode.Add : RestoreMode.Replace;
        if (mode == RestoreMode.Undo ? file is not null || Has(add) : string.IsNullOrEmpty(file))
        {
            throw new FormatException(mode == RestoreMode.Undo ? "restore --undo takes neither a file nor --add" : $"{name} needs a file, such as state.tar.zst");
        }

        file = file == StandardStream ? null : file;
        CompressionType compression = !isSave || file is null ? CompressionType.Zstd
            : StateWriter.CompressionOf(file) ?? throw new FormatException($"{file}: the name of a state must end with {StateWriter.Endings}");
        List<string> ofBroker = [.. values.SelectMany(option => (result.GetValue(option) ?? []).Select(value => $"{option.Name}={value.Replace(StandardStream, "-", StringComparison.Ordinal)}"))];
        return new StateArguments(
            new StateRequest(mode, compression, Has(passwords), file ?? "standard input"), file, CommandLine.Parse(Has(ephemeral) ? [.. ofBroker, ephemeral.Name] : ofBroker, output)!);

        bool Has(Option<bool>? flag) => flag is not null && result.GetValue(flag);

        string Unknown(string argument) => argument.StartsWith("--bootstrap-server", StringComparison.Ordinal)
            ? $"{name} takes no address: it finds the broker by its data directory. compat pull copies from another cluster"
            : $"{argument.Replace(StandardStream, "-", StringComparison.Ordinal)} is not an argument of {name}; {name} --help lists them";
    }
}
