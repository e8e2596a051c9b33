using System.Globalization;
using Compat.Wire;

namespace Compat.Brokers.Configuration.Resources;

/// <summary>The reason for rejecting a change of settings.</summary>
/// <param name="Code">INVALID_CONFIG for a bad value, INVALID_REQUEST for a malformed request.</param>
/// <param name="Message">One line for the user.</param>
public readonly record struct ConfigProblem(ErrorCode Code, string Message)
{
    /// <summary>An invalid value or an unknown setting.</summary>
    public static ConfigProblem Config(string message) => new(ErrorCode.InvalidConfig, message);

    /// <summary>A malformed request.</summary>
    public static ConfigProblem Request(string message) => new(ErrorCode.InvalidRequest, message);

    /// <summary>The problem with a resource name that must be this node's id, or null.</summary>
    public static ConfigProblem? OfNodeId(string name, int nodeId, Func<int, string> describeOther) =>
        !int.TryParse(name, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out int id) ? Request($"Node id must be an integer, but it is: {name}")
        : id == nodeId ? null : Request(describeOther(id));
}
