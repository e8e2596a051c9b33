using Compat.Tools.Framework;

namespace Compat.Tools.Access;

/// <summary>A principal such as User:ann.</summary>
internal sealed record Principal(string Type, string Name)
{
    /// <summary>The values of an option.</summary>
    public static List<Principal> Read(ParsedArguments arguments, string option) =>
    [
        .. arguments.All(option).Select(text => text.Trim()).Distinct().Select(text => text.Split(':', 2) is [var type, var name]
            ? new Principal(type, name)
            : throw new ToolException($"expected a string in format principalType:principalName but got {text}")),
    ];

    public override string ToString() => $"{Type}:{Name}";
}
