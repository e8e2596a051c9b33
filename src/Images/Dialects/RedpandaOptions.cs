using Compat.Text.Settings;

namespace Compat.Images.Dialects;

/// <summary>The flags of <c>redpanda start</c>, and the properties of <c>--set</c>, .bootstrap.yaml and redpanda.yaml.</summary>
internal sealed class RedpandaOptions
{
    private const string BootstrapFile = "/etc/redpanda/.bootstrap.yaml";
    private const string NodeFile = "/etc/redpanda/redpanda.yaml";

    private readonly Translation _translation;
    private RedpandaFile? _file;

    /// <exception cref="ConfigException">A word is no flag.</exception>
    public RedpandaOptions(Translation translation, IReadOnlyList<string> words)
    {
        _translation = translation;
        if (translation.IsContainer && translation.Files.Exists(BootstrapFile))
        {
            ReadBootstrapFile(translation.Files.ReadText(BootstrapFile));
        }

        for (int i = 0; i < words.Count; i++)
        {
            string[] flag = words[i].Split('=', 2);
            if (!flag[0].StartsWith('-'))
            {
                throw new ConfigException($"word {i + 1} after redpanda start is not a flag; write values without spaces");
            }

            string value = flag.Length > 1 ? flag[1] : i + 1 < words.Count && (!words[i + 1].StartsWith('-') || words[i + 1] == "-1") ? words[++i] : "";
            Add(flag[0] == "-s" ? "--seeds" : flag[0], Unquote(value));
        }

        HasFile = Flags.Remove("--config", out string? path) || (translation.IsContainer && translation.Files.Exists(NodeFile));
        if (HasFile)
        {
            ReadNodeFile(path ?? NodeFile);
        }
    }

    /// <summary>Whether the user's redpanda.yaml replaces that of Redpanda's image.</summary>
    public bool HasFile { get; }

    /// <summary>The flags that have not been taken, by name.</summary>
    public Dictionary<string, string> Flags { get; } = new(StringComparer.Ordinal);

    /// <summary>The properties that have not been taken, by name without <c>redpanda.</c>.</summary>
    public Dictionary<string, string> Properties { get; } = new(StringComparer.Ordinal);

    /// <summary>The entries of a flag, or else of its variable, or else of redpanda.yaml.</summary>
    public string[] TakeList(string flag, string variable)
    {
        Flags.Remove(flag, out string? value);
        return ConfigText.SplitLoosely(value ?? _translation.Take(variable) ?? _file?.Flags.GetValueOrDefault(flag) ?? "");
    }

    public string? TakeProperty(string name) => Properties.Remove(name, out string? value) && value is not ("" or "null") ? value : null;

    /// <summary>The entries of a property such as <c>["a", "b"]</c>.</summary>
    public string[] TakeListProperty(string name) => Array.ConvertAll(ConfigText.SplitLoosely((TakeProperty(name) ?? "").Trim('[', ']', ',')), Unquote);

    private static string Unquote(string text) => text.Trim() is ['"' or '\'', _, ..] quoted && quoted[0] == quoted[^1] ? quoted[1..^1] : text.Trim();

    private void Add(string flag, string value)
    {
        if (flag != "--set")
        {
            Flags[flag] = flag != "--node-id" && Flags.TryGetValue(flag, out string? earlier) ? $"{earlier},{value}" : value;
        }
        else if (value.Split('=', 2) is [var name, var setting])
        {
            Properties[name.StartsWith("redpanda.", StringComparison.Ordinal) ? name["redpanda.".Length..] : name] = Unquote(setting);
        }
        else
        {
            throw new ConfigException("--set of redpanda start needs NAME=VALUE");
        }
    }

    private void ReadNodeFile(string path)
    {
        if (!_translation.Files.Exists(path))
        {
            _translation.Warnings.Add($"--config is ignored, because {path} does not exist");
            return;
        }

        _file = new RedpandaFile(_translation.Files.Read(path), path);
        if (_file.HasTls && _translation.Find("listener.security.protocol.map") is null)
        {
            throw new ConfigException(
                $"kafka_api_tls in {path} is not supported; set KAFKA_LISTENER_SECURITY_PROTOCOL_MAP and the KAFKA_SSL_* variables");
        }

        foreach ((string name, string value) in _file.Properties)
        {
            Properties.TryAdd(name, value);
        }

        if (_file.Ignored.Count > 0)
        {
            _translation.Warnings.Add($"These keys of {path} are ignored: {string.Join(", ", _file.Ignored)}");
        }
    }

    /// <summary>Cluster properties are not nested, so the file has only <c>name: value</c> lines and list items.</summary>
    private void ReadBootstrapFile(string text)
    {
        string? last = null;
        foreach (string line in text.Split('\n').Select(line => line.Split(" #")[0].Trim()).Where(line => !line.StartsWith('#')))
        {
            if (line.StartsWith("- ", StringComparison.Ordinal) && last is not null)
            {
                Properties[last] += $",{line[2..]}";
            }
            else if (line.Split(':', 2) is [var name, var value])
            {
                Properties[last = Unquote(name)] = Unquote(value);
            }
        }
    }
}
