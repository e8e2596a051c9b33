using Compat.Text;

namespace Compat.Operations.Records;

/// <summary>Tells records from events by the names of their members or columns.</summary>
internal static class ItemNames
{
    private const int MaxEdits = 2;

    private static readonly string[] Values = ["value", "payload", "value_base64", "valueBase64"];
    private static readonly string[] Addresses = ["key", "key_base64", "keyBase64", "topic", "partition", "headers"];
    private static readonly string[] Misspellable = ["key", "value", "payload", "partition", "headers", "timestamp", "valueSubject"];

    /// <summary>
    /// Names that resemble those of a record count as a record, whose reader then refuses the unknown ones. So a misspelling never turns
    /// a file of records into events.
    /// </summary>
    public static ItemKind KindOf(List<string> names, Predicate<string> isKnown)
    {
        // An export that has a state or a broker also says where its record is.
        if (HasAny(names, Values) && HasAny(names, ["state", "broker"]) && !HasAny(names, [.. Addresses, "offset"]))
        {
            return ItemKind.Events;
        }

        bool isRecord = HasValueAndAddress(names) || names.TrueForAll(name => isKnown(name) || IsMisspelt(name));
        return isRecord ? ItemKind.Records : ItemKind.Events;
    }

    public static bool HasValueAndAddress(List<string> names) => HasAny(names, Values) && HasAny(names, Addresses);

    private static bool HasAny(List<string> names, string[] wanted) =>
        names.Exists(name => wanted.Contains(name, StringComparer.OrdinalIgnoreCase));

    // Two edits turn almost any short name into "key", so its letters must be the same.
    private static bool IsMisspelt(string name) => Spelling.Nearest(name, Misspellable, MaxEdits) is { } meant
        && (meant != "key" || meant.All(letter => name.Contains(letter, StringComparison.OrdinalIgnoreCase)));
}
