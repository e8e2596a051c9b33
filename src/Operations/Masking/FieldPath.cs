using Compat.Text;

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

    /// <summary>The end of this path, if it has a rule's last name, and each name before is the rule's or a near miss of it.</summary>
    public string? FindNearMiss(string field)
    {
        int dot = field.LastIndexOf('.');
        if (dot < 0 || !HasSuffix(_steps[^1].Name, field.AsSpan(dot + 1)))
        {
            return null;
        }

        string[] wanted = field.ToLowerInvariant().Split('.');
        string[] own = [.. _steps.Where(step => !step.IsOptional).SelectMany(step => step.Name.Split('.')).TakeLast(wanted.Length)];
        bool isNear = own.Length == wanted.Length
            && wanted.Zip(own.Select(name => name.ToLowerInvariant())).All(pair => pair.First == pair.Second || Spelling.IsNearMiss(pair.First, pair.Second));
        return isNear ? string.Join('.', own) : null;
    }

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
