using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Logging;

/// <summary>Makes the first line about each subject a warning. Repetitions, and subjects beyond the limit, are logged at debug level.</summary>
internal sealed class FirstOccurrences
{
    private const int MaxSubjects = 1000;

    private readonly HashSet<string> _subjects = [];

    /// <summary>The caller limits the subject's length.</summary>
    public LogLevel LevelOf(string subject)
    {
        lock (_subjects)
        {
            return _subjects.Count < MaxSubjects && _subjects.Add(subject) ? LogLevel.Warning : LogLevel.Debug;
        }
    }
}
