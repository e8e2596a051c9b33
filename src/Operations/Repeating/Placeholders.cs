namespace Compat.Operations.Repeating;

/// <summary>The values of one input's placeholders. They are random, so that rows of earlier runs in a database match no input.</summary>
public sealed record Placeholders(string Id, string Uuid, string Number)
{
    /// <summary>The regular expression of an <see cref="Id"/>.</summary>
    public const string IdPattern = "chk[0-9a-f]{12}";

    /// <summary>The regular expression of a <see cref="Uuid"/>, with or without dashes.</summary>
    public const string UuidPattern = "[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|[0-9a-f]{32}";

    /// <summary>The regular expression of a <see cref="Number"/>.</summary>
    public const string NumberPattern = "(?<![0-9])[0-9]{10}(?![0-9])";

    // Ten digits that fit a 32-bit integer and are no current time in seconds.
    private const int FirstNumber = 1_000_000_000;
    private const int LastNumber = 1_500_000_000;

    /// <summary>Draws new values.</summary>
    public static Placeholders Create(Random random)
    {
        return new($"chk{Hex(12)}", $"{Hex(8)}-{Hex(4)}-4{Hex(3)}-a{Hex(3)}-{Hex(12)}", $"{random.Next(FirstNumber, LastNumber)}");

        string Hex(int digits) => new(random.GetItems("0123456789abcdef".AsSpan(), digits));
    }

    /// <summary>Replaces <c>{id}</c>, <c>{uuid}</c> and <c>{number}</c>.</summary>
    public string Fill(string text) => text.Replace("{id}", Id, StringComparison.Ordinal)
        .Replace("{uuid}", Uuid, StringComparison.Ordinal)
        .Replace("{number}", Number, StringComparison.Ordinal);
}
