using Compat.Checking.Histories;

namespace Compat.Checking.Verdicts;

/// <summary>How often each input appears in each place.</summary>
internal sealed class OutputCounts(History history)
{
    private readonly ILookup<string, Sighting> _sightings = history.Sightings.ToLookup(seen => KeyOf(seen.Input, seen.Place));

    public int Of(Input input, string place) => SightingsOf(input, place).Count();

    public IEnumerable<Sighting> SightingsOf(Input input, string place) => _sightings[KeyOf(input.Number, place)];

    private static string KeyOf(int input, string place) => $"{input} {place}";
}
