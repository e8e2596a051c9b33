using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Compat.Simulation.Choosing;

/// <summary>The choices of one seed. Each depends only on the seed and its name, so a new choice changes no other.</summary>
/// <param name="seed">The seed.</param>
/// <param name="given">The values from the command line.</param>
internal sealed class Choices(int seed, IReadOnlyDictionary<string, string> given)
{
    /// <summary>With the value off, this name switches off every choice that the command line does not give.</summary>
    public const string Others = "others";

    private readonly Dictionary<string, string?> _drawn = new(StringComparer.Ordinal);

    /// <summary>The value of a choice; null if it is off.</summary>
    public string? Pick(Choice choice)
    {
        if (!_drawn.TryGetValue(choice.Name, out string? value))
        {
            value = Draw(choice);
            _drawn[choice.Name] = value;
        }

        return value;
    }

    public int? Number(Choice choice) => Pick(choice) is { } text ? int.Parse(text, CultureInfo.InvariantCulture) : null;

    public bool Has(Choice choice) => Pick(choice) is not null;

    /// <summary>The choices that the run has used so far, as the value of <c>--set</c> that repeats them.</summary>
    public override string ToString() => string.Join(',', _drawn
        .Where(each => each.Value is not null)
        .Select(each => $"{each.Key}={each.Value}")
        .Order(StringComparer.Ordinal)
        .Append($"{Others}={Choice.Off}"));

    private string? Draw(Choice choice)
    {
        if (given.TryGetValue(choice.Name, out string? value))
        {
            return value == Choice.Off ? null : value;
        }

        if (given.GetValueOrDefault(Others) == Choice.Off)
        {
            return null;
        }

        byte[] hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{seed} {choice.Name}"));
        if (BinaryPrimitives.ReadUInt32LittleEndian(hash) % 100 >= choice.Percent)
        {
            return null;
        }

        return choice.Values is [] ? Choice.On : choice.Values[hash[^1] % choice.Values.Length];
    }
}
