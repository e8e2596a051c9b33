using Compat.Client.Producing;
using Compat.Tools.Framework;

namespace Compat.Tools.Producing;

/// <summary><c>--partitioner</c> of the commands that write records.</summary>
internal static class PartitionerOption
{
    private const string Name = "partitioner";

    public static Option Declare() =>
        Option.Value(Name, "NAME", $"how a key chooses its partition: {KeyPartitioner.Choices}; by default {KeyPartitioner.Java.Name}")
            .Suggests([.. KeyPartitioner.All.Select(each => each.Name)]);

    public static KeyPartitioner? Read(ParsedArguments arguments)
    {
        if (arguments.Text(Name) is not { } name)
        {
            return null;
        }

        return KeyPartitioner.Find(name) ?? throw UsageException.BadValue(Name, KeyPartitioner.Choices, name);
    }

    /// <summary>Following librdkafka's setting would move the keys of existing scripts to other partitions.</summary>
    public static void WarnOfSetting(ToolRun run, string? setting)
    {
        if (setting is not null && setting != KeyPartitioner.Java.Name && !run.Arguments.Has(Name))
        {
            run.Warn($"The client setting {Name}={setting} is ignored. Use --{Name} with {KeyPartitioner.Choices}.");
        }
    }
}
