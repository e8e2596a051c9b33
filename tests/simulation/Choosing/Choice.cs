using System.Reflection;

namespace Compat.Simulation.Choosing;

/// <summary>Something that differs between seeds. Declare it as a static field of the class that uses it.</summary>
/// <param name="Name">Its name for <c>--set</c>.</param>
/// <param name="Percent">The share of the seeds that have it. It is off in the others.</param>
/// <param name="Values">Its equally likely values. A choice without any is a switch.</param>
internal sealed record Choice(string Name, int Percent, params string[] Values)
{
    public const string On = "on";
    public const string Off = "off";

    private const BindingFlags StaticFields = BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;

    /// <summary>Every declared choice.</summary>
    public static IEnumerable<Choice> All => typeof(Choice).Assembly.GetTypes()
        .SelectMany(type => type.GetFields(StaticFields))
        .Where(member => member.FieldType == typeof(Choice) || member.FieldType == typeof(Choice[]))
        .Select(member => member.GetValue(null))
        .SelectMany(value => value as Choice[] ?? [(Choice)value!])
        .Distinct()
        .OrderBy(choice => choice.Name, StringComparer.Ordinal);

    public override string ToString() => $"{Name}: {(Values is [] ? On : string.Join('|', Values.Distinct()))} in {Percent} %";
}
