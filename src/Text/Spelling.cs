namespace Compat.Text;

/// <summary>Suggests a correction for a misspelt name.</summary>
public static class Spelling
{
    /// <summary>The name with the smallest edit distance, ignoring case; null if all need more than <paramref name="mostEdits"/>.</summary>
    public static string? Nearest(string typed, IEnumerable<string> names, int mostEdits)
    {
        string? nearest = null;
        foreach (string name in names)
        {
            if (Math.Abs(name.Length - typed.Length) <= mostEdits && Distance(typed.ToLowerInvariant(), name.ToLowerInvariant()) is var edits && edits <= mostEdits)
            {
                nearest = name;
                mostEdits = edits - 1;
            }
        }

        return nearest;
    }

    /// <summary>The Levenshtein distance.</summary>
    public static int Distance(string one, string other)
    {
        int[] row = [.. Enumerable.Range(0, other.Length + 1)];
        foreach (char character in one)
        {
            int diagonal = row[0]++;
            for (int i = 1; i < row.Length; i++)
            {
                int replaced = diagonal + (character == other[i - 1] ? 0 : 1);
                diagonal = row[i];
                row[i] = Math.Min(replaced, Math.Min(row[i], row[i - 1]) + 1);
            }
        }

        return row[^1];
    }
}
