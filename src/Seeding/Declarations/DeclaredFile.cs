using Compat.Operations.Records;
using Compat.Text.Yaml;

namespace Compat.Seeding.Declarations;

/// <summary>An entry of <c>files</c> in a declaration: how a file of records is loaded.</summary>
/// <param name="Path">The file.</param>
/// <param name="Options">How it is read.</param>
internal sealed record DeclaredFile(string Path, RecordFileOptions Options)
{
    public string Origin { get; private init; } = "";

    /// <summary>The topic of all its records.</summary>
    public string? Topic { get; private init; }

    /// <summary>The schema file of its values.</summary>
    public string? Schema { get; private init; }

    public string? KeySchema { get; private init; }

    /// <summary>The Protobuf message of its values.</summary>
    public string? Message { get; private init; }

    public bool IsSkipped { get; private init; }

    /// <summary>The entry of a file that no declaration names.</summary>
    public static DeclaredFile Default(string path) => new(path, new RecordFileOptions(RecordFiles.FormatOfFile(path))
    {
        Spell = (name, value) => $"files: {{ {System.IO.Path.GetFileName(path)}: {{ {name}: '{value}' }} }} in a YAML file beside it",
    });

    /// <exception cref="FormatException">The entry is invalid.</exception>
    public static DeclaredFile Read(YamlNode name, YamlNode entry)
    {
        string[] reading =
        [
            RecordFileOptions.FormatName, RecordFileOptions.ItemsName, RecordFileOptions.KeyFieldName, RecordFileOptions.KeySeparatorName,
        ];
        entry.Allow([.. reading, "topic", "schema", "keySchema", "message", "skip"]);
        Dictionary<string, string?> values = reading.ToDictionary(option => option, option => entry.Find(option)?.Text);
        DeclaredFile file = Default(PathOf(name)) with
        {
            Origin = name.Origin,
            Topic = entry.Find("topic")?.Text,
            Schema = entry.Find("schema") is { } schema ? PathOf(schema) : null,
            KeySchema = entry.Find("keySchema") is { } keySchema ? PathOf(keySchema) : null,
            Message = entry.Find("message")?.Text,
            IsSkipped = entry.Find("skip")?.Choose("value", "false", "true") == 1,
        };
        try
        {
            return file with { Options = file.Options.With(option => values[option]) };
        }
        catch (FormatException e)
        {
            throw name.Error(e.Message);
        }
    }

    private static string PathOf(YamlNode name) => System.IO.Path.IsPathRooted(name.Text) && !name.Text.Contains('\0')
        ? name.Text
        : GitOpsReader.PathOf(name);
}
