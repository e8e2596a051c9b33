namespace Compat.Images.LegacyTools;

/// <summary>A tool's arguments, with removed options replaced by their successors.</summary>
internal sealed class LegacyArguments
{
    private const string AclsConnect = "zookeeper.connect=";

    public LegacyArguments(string[] arguments)
    {
        List<string> current = [];
        for (int i = 0; i < arguments.Length; i++)
        {
            string[] option = arguments[i].Split('=', 2);
            string? value = option is [_, var attached] ? attached : arguments.ElementAtOrDefault(i + 1);
            switch (option[0])
            {
                case "--zookeeper" when value is not null:
                case "--authorizer-properties" when value?.StartsWith(AclsConnect, StringComparison.Ordinal) == true:
                    ZooKeeper = option[0] == "--zookeeper" ? value : value[AclsConnect.Length..];
                    i += 2 - option.Length;
                    break;

                // kafka-log-dirs and kafka-reassign-partitions still have this option, and it takes ids there.
                case "--broker-list" when value?.Contains(':', StringComparison.Ordinal) == true:
                    current.AddRange(["--bootstrap-server", .. option[1..]]);
                    break;
                case "--whitelist":
                    current.AddRange(["--include", .. option[1..]]);
                    break;
                case "--new-consumer":
                    break;
                default:
                    current.Add(arguments[i]);
                    break;
            }
        }

        Current = [.. current];
    }

    /// <summary>The arguments without ZooKeeper.</summary>
    public string[] Current { get; }

    /// <summary>The servers that the call names; null if it names none.</summary>
    public string? ZooKeeper { get; }

    /// <summary>
    /// The calls that do the same as <see cref="Current"/>. Brokers with ZooKeeper could change a user's passwords for both SCRAM mechanisms in one request,
    /// and a KRaft controller refuses that.
    /// </summary>
    public string[][] Split()
    {
        const string Scram = "SCRAM-SHA-";
        if (ValuesOf("add-config") is not [var config] || !config.StartsWith(Scram, StringComparison.Ordinal) || ValuesOf("delete-config").Count > 0
            || config[Scram.Length..].Split($"],{Scram}") is not [[var one, ..] first, [var other, ..] second] || one == other)
        {
            return [Current];
        }

        return [With($"{Scram}{first}]"), With(Scram + second)];

        string[] With(string part) => Array.ConvertAll(Current, word => word == config || word == $"--add-config={config}" ? word[..^config.Length] + part : word);
    }

    /// <summary>The values of a current option.</summary>
    public List<string> ValuesOf(string name)
    {
        List<string> values = [];
        for (int i = 0; i < Current.Length; i++)
        {
            if (Current[i].Split('=', 2) is var option && option[0] == $"--{name}")
            {
                values.Add(option is [_, var attached] ? attached : Current.ElementAtOrDefault(i + 1) ?? "");
            }
        }

        return values;
    }
}
