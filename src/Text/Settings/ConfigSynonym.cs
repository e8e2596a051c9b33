using System.Globalization;

namespace Compat.Text.Settings;

/// <summary>A broker setting that gives a topic setting its value when the topic does not set it.</summary>
/// <param name="Name">The broker setting.</param>
/// <param name="UnitMs">Milliseconds per unit if the units differ; otherwise 1.</param>
/// <param name="IsFirstOfList">Whether it is a list whose first element is the default.</param>
public sealed record ConfigSynonym(string Name, long UnitMs = 1, bool IsFirstOfList = false)
{
    /// <summary>Milliseconds in a minute, for a synonym counted in minutes.</summary>
    public const long MinuteMs = 60_000;

    /// <summary>Milliseconds in an hour, for a synonym counted in hours.</summary>
    public const long HourMs = 3_600_000;

    /// <summary>The definition of a fallback; null for the first synonym, whose definition follows from the topic's or group's.</summary>
    public ConfigDefinition? Definition { get; init; }

    /// <summary>Converts the synonym's value to a value of the setting that it supplies. Any negative time means "no limit", which is -1.</summary>
    public string Convert(string value)
    {
        if (IsFirstOfList)
        {
            return ConfigText.SplitList(value).FirstOrDefault(value);
        }

        if (UnitMs == 1 || !long.TryParse(value, NumberStyles.Integer, CultureInfo.InvariantCulture, out long units))
        {
            return value;
        }

        return (units < 0 ? -1 : units * UnitMs).ToString(CultureInfo.InvariantCulture);
    }
}
