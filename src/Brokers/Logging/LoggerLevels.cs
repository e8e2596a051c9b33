using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Logging;

/// <summary>
/// The levels of a broker's loggers. IncrementalAlterConfigs on BROKER_LOGGER changes them until the broker stops (KIP-412). A logger without its own
/// level inherits from its nearest ancestor, else from its most verbose counterpart in <see cref="KafkaLoggers"/>, else from <c>root</c>.
/// </summary>
public sealed class LoggerLevels
{
    /// <summary>The name of the logger that all others descend from.</summary>
    public const string Root = "root";

    // Kafka's names, in the order of LogLevel.
    private static readonly string[] LevelNames = ["TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL", "OFF"];

    private readonly ConcurrentDictionary<string, LogLevel> _levels = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, byte> _categories = new(StringComparer.Ordinal);

    // Caches the effective levels, because every message checks one. Any level change replaces the cache with an empty one.
    private volatile ConcurrentDictionary<string, LogLevel> _effective = new(StringComparer.Ordinal);

    /// <summary>Starts with only the root's level set.</summary>
    public LoggerLevels(LogLevel root)
    {
        _levels[Root] = root;
    }

    /// <summary>The names of levels that Kafka's clients may set.</summary>
    public static IReadOnlyList<string> Names { get; } = ["DEBUG", "ERROR", "FATAL", "INFO", "TRACE", "WARN"];

    /// <summary>Whether a message of that level is logged. The first call registers the category.</summary>
    public bool IsEnabled(string category, LogLevel level)
    {
        ConcurrentDictionary<string, LogLevel> effective = _effective;
        if (!effective.TryGetValue(category, out LogLevel least))
        {
            Register(category);
            least = LevelOf(category);
            effective[category] = least;
        }

        return level >= least;
    }

    /// <summary>Registers a category before its first message.</summary>
    public void Register(string category) => _categories.TryAdd(category, 0);

    /// <summary>True when there is a logger of that name.</summary>
    public bool Exists(string name) => name == Root || _categories.ContainsKey(name) || _levels.ContainsKey(name) || KafkaLoggers.Names.Contains(name);

    /// <summary>The effective level of every logger, ordered by name.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> All() =>
    [
        .. _categories.Keys.Concat(_levels.Keys).Concat(KafkaLoggers.Names).Distinct().Order(StringComparer.Ordinal)
            .Select(name => KeyValuePair.Create(name, LevelNames[(int)LevelOf(name)])),
    ];

    /// <summary>Sets a logger's level by Kafka's name; false when there is no such level.</summary>
    public bool TrySet(string name, string level)
    {
        if (!TryParse(level, out LogLevel parsed))
        {
            return false;
        }

        _levels[name] = parsed;
        _effective = new ConcurrentDictionary<string, LogLevel>(StringComparer.Ordinal);
        return true;
    }

    /// <summary>Removes a logger's own level, so that it inherits one again.</summary>
    public void Unset(string name)
    {
        if (name != Root)
        {
            _levels.TryRemove(name, out _);
            _effective = new ConcurrentDictionary<string, LogLevel>(StringComparer.Ordinal);
        }
    }

    /// <summary>Reads Kafka's name of a level.</summary>
    internal static bool TryParse(string level, out LogLevel parsed)
    {
        int index = Array.IndexOf(LevelNames, level, 0, (int)LogLevel.None);
        parsed = index < 0 ? LogLevel.None : (LogLevel)index;
        return index >= 0;
    }

    /// <summary>A logger's name and those of its ancestors below the root, the nearest first.</summary>
    internal static IEnumerable<string> WithAncestors(string name)
    {
        for (int end = name.Length; end > 0; end = name.LastIndexOf('.', end - 1))
        {
            yield return name[..end];
        }
    }

    // Usually only the root has a level, and then a start does not load Kafka's names.
    private LogLevel LevelOf(string name) => (_levels.Count == 1 ? null : FindLevel(name) ?? KafkaLoggers.Of(name).Min(FindLevel)) ?? _levels[Root];

    private LogLevel? FindLevel(string name)
    {
        foreach (string logger in WithAncestors(name))
        {
            if (_levels.TryGetValue(logger, out LogLevel level))
            {
                return level;
            }
        }

        return null;
    }
}
