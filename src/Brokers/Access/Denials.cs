using Compat.Wire;

namespace Compat.Brokers.Access;

/// <summary>The denied entries of a request with their errors. Two lists need far fewer types in the native binary than one list of pairs for each API.</summary>
internal sealed class Denials<T>
{
    private List<T>? _entries;
    private List<ErrorCode>? _errors;

    public int Count => _entries?.Count ?? 0;

    public IReadOnlyList<ErrorCode> Errors => _errors ?? [];

    public void Add(T entry, ErrorCode error)
    {
        (_entries ??= []).Add(entry);
        (_errors ??= []).Add(error);
    }

    public void ForEach(Action<T, ErrorCode> use)
    {
        for (int i = 0; i < Count; i++)
        {
            use(_entries![i], _errors![i]);
        }
    }
}
