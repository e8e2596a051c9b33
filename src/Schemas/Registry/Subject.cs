namespace Compat.Schemas.Registry;

/// <summary>The versions of a subject. The state holds only subjects that have one, live or soft-deleted.</summary>
internal sealed class Subject(string name, SchemaContext context)
{
    private readonly List<SchemaVersion> _versions = new(1);

    public string Name => name;

    public SchemaContext Context => context;

    /// <summary>In ascending order.</summary>
    public IReadOnlyList<SchemaVersion> Versions => _versions;

    public int LiveCount { get; private set; }

    /// <summary>The highest version that is not deleted.</summary>
    public SchemaVersion? Latest => LiveCount == 0 ? null : FindLast(version => !version.IsDeleted);

    public SchemaVersion? FindLast(Predicate<SchemaVersion> match) => _versions.FindLast(match);

    /// <summary>A version by its number. -1 is the latest, which is never a deleted one.</summary>
    public SchemaVersion? Find(int number, bool includeDeleted) =>
        number == -1 ? Latest : IndexOf(number) is >= 0 and int index && (includeDeleted || !_versions[index].IsDeleted) ? _versions[index] : null;

    public void Add(SchemaVersion version)
    {
        _versions.Insert(~IndexOf(version.Number), version);
        LiveCount += version.IsDeleted ? 0 : 1;
    }

    public void Remove(SchemaVersion version)
    {
        _versions.RemoveAt(IndexOf(version.Number));
        LiveCount -= version.IsDeleted ? 0 : 1;
    }

    public void SoftDeleteUpTo(int number)
    {
        for (int i = _versions.Count - 1; i >= 0 && LiveCount > 0; i--)
        {
            if (_versions[i] is { IsDeleted: false } version && version.Number <= number)
            {
                version.IsDeleted = version.IsDeletedWithSubject = true;
                LiveCount--;
            }
        }
    }

    /// <summary>The position of a version, or the complement of the position where it belongs.</summary>
    private int IndexOf(int number)
    {
        int low = 0, high = _versions.Count;
        while (low < high)
        {
            int middle = (low + high) / 2;
            if (_versions[middle].Number < number)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low < _versions.Count && _versions[low].Number == number ? low : ~low;
    }
}
