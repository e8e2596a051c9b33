using System.CommandLine;
using Compat.Operations.States;
using Compat.Seeding.Saving;
using Compat.Wire.Records;

namespace Compat.Server;

/// <summary>The command line of <c>compat save</c> and <c>compat restore</c>.</summary>
/// <param name="Request">What to do.</param>
/// <param name="File">The state's path; null for a standard stream, and for an undo.</param>
/// <param name="Broker">The broker's options, which locate its data.</param>
/// <param name="Server">The address of the running broker; null if it is not given.</param>
internal sealed record StateArguments(StateRequest Request, string? File, CommandLine Broker, LocalAddress? Server)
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
        const string Search = "It finds the broker on this machine by its address, or by the broker's own options and environment.";
        var command = new Command(name, $"{(isSave ? SaveDescription : RestoreDescription)}\n{Search}") { path };
        Option<string[]> server =
            command.AddValue("--bootstrap-server", "HOST:PORT", "a running broker on this machine; a port is enough");
        server.Aliases.Add("-b");
        Option<bool> incomplete = command.AddFlag(
            "--allow-incomplete",
            $"go on although the {(isSave ? "file" : "undo file")} will lack damaged records or those of a missing disk");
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
        if (Has(undo) && (file is not null || Has(add)))
        {
            throw new FormatException("restore --undo takes neither a file nor --add");
        }

        if (!Has(undo) && string.IsNullOrEmpty(file))
        {
            throw new FormatException($"{name} needs a file, such as state.tar.zst");
        }

        file = file == StandardStream ? null : file;
        var options = new SaveOptions(CompressionOf(isSave ? file : null), Has(passwords), Has(incomplete));
        var request = new StateRequest(isSave ? null : ModeOf(Has(undo), Has(add)), options, file ?? "standard input");
        List<string> ofBroker =
            [.. values.SelectMany(option => (result.GetValue(option) ?? []).Select(value => $"{option.Name}={AsTyped(value)}"))];
        if (Has(ephemeral))
        {
            ofBroker.Add(ephemeral.Name);
        }

        LocalAddress? address = result.Last(server) is { } text ? LocalAddress.Parse(AsTyped(text)) : null;
        return new StateArguments(request, file, CommandLine.Parse(ofBroker, output)!, address);

        bool Has(Option<bool>? flag) => flag is not null && result.GetValue(flag);

        string Unknown(string argument) => Suggestions.DescribeUnknown(AsTyped(argument), command);
    }

    private static string AsTyped(string argument) => argument.Replace(StandardStream, "-", StringComparison.Ordinal);

    private static RestoreMode ModeOf(bool isUndo, bool isAdd)
    {
        if (isUndo)
        {
            return RestoreMode.Undo;
        }

        return isAdd ? RestoreMode.Add : RestoreMode.Replace;
    }

    private static CompressionType CompressionOf(string? file)
    {
        if (file is null)
        {
            return CompressionType.Zstd;
        }

        return StateWriter.CompressionOf(file) ?? throw new FormatException(
            $"{file}: the name of a state must end with {StateWriter.Endings}");
    }
}
