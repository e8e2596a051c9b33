using Compat.Schemas.Json.Loading;

namespace Compat.Schemas.Json.Comparing;

/// <summary>
/// Gives each branch of the shorter list its own compatible partner in the other list. It asks about a pair only when it needs to, and tries the likely partners
/// first, so wide lists take linear time unless their branches have nothing that identifies them.
/// </summary>
internal sealed class BranchMatching
{
    private const int None = -1;

    private readonly Rules _rules;
    private readonly ShapeBuilder _shapes;
    private readonly WorkBudget _budget;
    private readonly bool _seekersWrite;
    private readonly Shape[] _seekers;
    private readonly Shape[] _partners;
    private readonly int[] _partnerOf;
    private readonly int[] _seekerOf;
    private int _lastTaken = None;

    public BranchMatching(Rules rules, ShapeBuilder shapes, WorkBudget budget, Shape[] written, Shape[] read)
    {
        _rules = rules;
        _shapes = shapes;
        _budget = budget;
        _seekersWrite = written.Length <= read.Length;
        _seekers = _seekersWrite ? written : read;
        _partners = _seekersWrite ? read : written;
        _partnerOf = Filled(_seekers.Length);
        _seekerOf = Filled(_partners.Length);
    }

    /// <summary>A branch that gets no partner, with the free branch that resembles it most; null if all get one.</summary>
    public Change? FindUnmatched()
    {
        _budget.Spend(2 * _partners.Length);
        MatchByKey(shape => shape.Hash);
        MatchByKey(Signature);
        for (int seeker = 0; seeker < _seekers.Length; seeker++)
        {
            if (_partnerOf[seeker] == None && !Augment(seeker))
            {
                Shape closest = Closest(_seekers[seeker]);
                return new Change("COMBINED_TYPE_SUBSCHEMAS_CHANGED")
                {
                    Writer = _seekersWrite ? _seekers[seeker] : closest,
                    Reader = _seekersWrite ? closest : _seekers[seeker],
                };
            }
        }

        return null;
    }

    private static int[] Filled(int length)
    {
        int[] indexes = new int[length];
        Array.Fill(indexes, None);
        return indexes;
    }

    /// <summary>A hash code of what usually stays when a branch evolves: its constants, or else its title, or else the names of its properties.</summary>
    private int Signature(Shape branch)
    {
        Shape shape = _shapes.Followed(branch);
        int constants = (shape["const"]?.Value ?? (shape["enum"]?.Value.Children is [var first, ..] ? first : null))?.Hash ?? 0;
        int names = 0;
        foreach (Subschema property in shape["properties"]?.Schemas ?? [])
        {
            _budget.Spend(1);
            constants += (property["const"]?.Value ?? (property["enum"]?.Value.Children is [var only] ? only : null))?.Hash ?? 0;
            names += property.Json.Name.GetHashCode();
        }

        int identity = constants != 0 ? constants : shape.Source?["title"]?.Value.Hash ?? names;
        return HashCode.Combine(shape.Kind.GetHashCode(), identity);
    }

    /// <summary>Tries one partner for each seeker: the next free one with the same key.</summary>
    private void MatchByKey(Func<Shape, int> keyOf)
    {
        if (Array.IndexOf(_partnerOf, None) < 0)
        {
            return;
        }

        var first = new Dictionary<int, int>();
        int[] next = new int[_partners.Length];
        for (int partner = _partners.Length - 1; partner >= 0; partner--)
        {
            if (_seekerOf[partner] == None)
            {
                int key = keyOf(_partners[partner]);
                next[partner] = first.TryGetValue(key, out int later) ? later : None;
                first[key] = partner;
            }
        }

        for (int seeker = 0; seeker < _seekers.Length; seeker++)
        {
            if (_partnerOf[seeker] == None && keyOf(_seekers[seeker]) is var key && first.TryGetValue(key, out int partner) && partner != None && Fits(seeker, partner))
            {
                first[key] = next[partner];
                _partnerOf[seeker] = partner;
                _seekerOf[partner] = seeker;
            }
        }
    }

    /// <summary>Searches breadth-first for a free partner, through seekers that could give up theirs.</summary>
    private bool Augment(int start)
    {
        int[]? reachedFrom = null;
        var seekers = new List<int> { start };
        for (int i = 0; i < seekers.Count; i++)
        {
            int seeker = seekers[i];
            int free = FreePartner(seeker);
            if (free != None)
            {
                _lastTaken = free;
                while (free != None)
                {
                    int released = _partnerOf[seeker];
                    _partnerOf[seeker] = free;
                    _seekerOf[free] = seeker;
                    free = released;
                    seeker = released == None ? None : reachedFrom![released];
                }

                return true;
            }

            reachedFrom ??= Filled(_partners.Length);
            for (int partner = 0; partner < _partners.Length; partner++)
            {
                if (_seekerOf[partner] != None && reachedFrom[partner] == None && Fits(seeker, partner))
                {
                    reachedFrom[partner] = seeker;
                    seekers.Add(_seekerOf[partner]);
                }
            }
        }

        return false;
    }

    // The search continues after the last match, because lists tend to keep their order.
    private int FreePartner(int seeker)
    {
        for (int step = 1; step <= _partners.Length; step++)
        {
            _budget.Spend(1);
            int partner = (_lastTaken + step) % _partners.Length;
            if (_seekerOf[partner] == None && Fits(seeker, partner))
            {
                return partner;
            }
        }

        return None;
    }

    private bool Fits(int seeker, int partner) => _seekersWrite ? _rules.Reads(_seekers[seeker], _partners[partner]) : _rules.Reads(_partners[partner], _seekers[seeker]);

    private static int SameProperties(Shape sought, Shape partner)
    {
        int count = 0;
        foreach (Subschema property in partner["properties"]?.Schemas ?? [])
        {
            count += sought["properties"]?[property.Json.Name]?.Json.Hash == property.Json.Hash ? 1 : 0;
        }

        return count;
    }

    private Shape Closest(Shape seeker)
    {
        Shape? closest = null;
        int best = -1;
        int signature = Signature(seeker);
        Shape sought = _shapes.Followed(seeker);
        for (int i = 0; i < _partners.Length; i++)
        {
            Shape partner = _shapes.Followed(_partners[i]);
            int likeness = _seekerOf[i] != None ? -1
                : partner.Kind != sought.Kind ? 0
                : 1 + (_partners[i].Hash == seeker.Hash ? 1 << 28 : 0) + (Signature(_partners[i]) == signature ? 1 << 24 : 0) + SameProperties(sought, partner);
            if (likeness > best)
            {
                best = likeness;
                closest = _partners[i];
            }
        }

        return closest!;
    }
}
