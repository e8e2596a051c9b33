using Compat.Text;
using Compat.Text.Settings;

namespace Compat.Brokers.Configuration.Sources;

/// <summary>Reads settings from a file in the form of <c>server.properties</c>.</summary>
public static class PropertiesText
{
    /// <summary>The assignments of a file in their order; a later one of the same name wins.</summary>
    /// <param name="text">The content of the file.</param>
    /// <param name="fileName">The file as messages name it.</param>
    /// <exception cref="ConfigException">An escape is malformed.</exception>
    public static IReadOnlyList<ConfigAssignment> Parse(string text, string fileName)
    {
        try
        {
            return [.. JavaProperties.Read(text).Select(entry => new ConfigAssignment(entry.Name, entry.Value, $"line {entry.Line} of {fileName}"))];
        }
        catch (FormatException e)
        {
            throw new ConfigException($@"{e.Message} of {fileName}; a backslash itself is written as \\");
        }
    }
}
