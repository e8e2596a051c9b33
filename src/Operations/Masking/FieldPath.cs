namespace Compat.Operations.Masking;

/// <summary>The names from the root of a payload to the current field.</summary>
internal sealed class FieldPath
{
    private readonly List<(string Name, bool IsOptional)> _steps = [];

    public void Clear() => _steps.Clear();

    /// <summary>Adds a name. A rule's path may omit an optional one, such as the branch of an Avro union.</summary>
    public void Enter(string name, bool isOptional) => _steps.Add((WithDots(name), isOptional));

    public void Leave() => _steps.RemoveAt(_steps.Count - 1);

    /// <summary>Whether the names, joined by dots, end with a rule's path. A name may itself be a path.</summary>
    public bool EndsWith(string field) => EndsWith(WithDots(field), _steps.Count - 1);

    /// <summary>Converts a form field's name such as <c>customer[0][email]</c> to <c>customer.email</c>.</summary>
    private static string WithDots(string name)
    {
        if (!name.Contains('[', StringComparison.Ordinal))
        {
            return name;
        }

        string path = string.Join('.', name.Split('[', ']', '.').Where(part => !part.All(char.IsAsciiDigit)));
        return path.Length == 0 ? name : path;
    }

    private static bool HasSuffix(ReadOnlySpan<char> path, ReadOnlySpan<char> suffix) =>
        path.EndsWith(suffix, StringComparison.OrdinalIgnoreCase) && path[..^suffix.Length] is [] or [.., '.'];

    private bool EndsWith(ReadOnlySpan<char> field, int last)
    {
        string name = _steps[last].Name;
        if (HasSuffix(name, field))
        {
            return true;
        }

        if (!HasSuffix(field, name))
        {
            return false;
        }

        for (int parent = last - 1; parent >= 0; parent--)
        {
            if (EndsWith(field[..^(name.Length + 1)], parent))
            {
                return true;
            }

            if (!_steps[parent].IsOptional)
            {
                break;
            }
        }

        return false;
    }
}
