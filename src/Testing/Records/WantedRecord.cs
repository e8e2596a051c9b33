namespace Compat.Testing.Records;

/// <summary>An expected header. A null value stands for a header without one.</summary>
internal sealed record WantedHeader(string Key, PayloadPattern? Value, string Description)
{
    public bool IsIn(KafkaRecord record) =>
        record.HeaderBytes.Any(header => header.Key == Key && (Value?.Matches(header.Value, decoded: null) ?? header.Value is null));
}

/// <summary>A test's predicate. It gets many records at once, because it may run in another process.</summary>
/// <param name="FindAsync">Returns the first record that meets it, or null.</param>
/// <param name="Description">Its text in messages; it may be empty.</param>
internal sealed record RecordCondition(Func<List<KafkaRecord>, Task<KafkaRecord?>> FindAsync, string Description);

/// <summary>What one assertion expects of a record. A null member matches every record.</summary>
internal sealed record WantedRecord
{
    public PayloadPattern? Key { get; init; }

    public PayloadPattern? Value { get; init; }

    public bool? LacksKey { get; init; }

    public bool? IsTombstone { get; init; }

    /// <summary>Whether only records with a value match, although the test has not asked for that.</summary>
    public bool SkipsTombstones { get; init; }

    public IReadOnlyList<WantedHeader> Headers { get; init; } = [];

    public RecordCondition? Condition { get; init; }

    /// <summary>Why the comparisons so far may have missed a record.</summary>
    public string? Doubt => Key?.Doubt ?? Value?.Doubt;

    /// <inheritdoc cref="PayloadPattern.JsonDoubt"/>
    public string? JsonDoubt => Key?.JsonDoubt ?? Value?.JsonDoubt;

    public bool MatchesAll => this is { Key: null, Value: null, LacksKey: null, IsTombstone: null, Headers.Count: 0, Condition: null };

    public static WantedRecord OfText(string? key, string? value, Func<KafkaRecord, bool>? where, IEnumerable<KeyValuePair<string, string?>>? headers) => new()
    {
        Key = PayloadPattern.OfText(key),
        Value = PayloadPattern.OfText(value),
        Headers = [.. (headers ?? []).Select(header => new WantedHeader(header.Key, PayloadPattern.OfText(header.Value), KafkaRecord.Show(header)))],
        Condition = where is null ? null : new(records => Task.FromResult(records.FirstOrDefault(where)), ""),
    };

    /// <summary>The first matching record, or null.</summary>
    public async Task<KafkaRecord?> FindAsync(List<KafkaRecord> records)
    {
        if (Condition is null)
        {
            return records.Find(HasAllParts);
        }

        return records.FindAll(HasAllParts) is { Count: > 0 } candidates ? await Condition.FindAsync(candidates) : null;
    }

    /// <summary>Whether the record matches, apart from the condition.</summary>
    public bool HasAllParts(KafkaRecord record) =>
        HasKey(record) && HasHeaders(record) && HasValue(record) && !(SkipsTombstones && record.ValueBytes is null);

    /// <summary>The records ordered by similarity: first those with the key, the value or the headers, then the newest.</summary>
    public IEnumerable<KafkaRecord> Nearest(IEnumerable<KafkaRecord> records) =>
        records.OrderByDescending(HasKey).ThenByDescending(HasValue).ThenByDescending(HasHeaders).ThenByDescending(record => record.Timestamp);

    /// <summary>The conditions as they follow the word "record" in a message; empty if any record matches.</summary>
    public override string ToString()
    {
        string?[] parts =
        [
            Key is null ? Presence(LacksKey, "key") : $" with key {Key}",
            Value is null ? Presence(IsTombstone, "value") : $" with value {Value}",
            .. Headers.Select(header => $" with header {header.Description}"),
            Condition is null ? null : $" that meets the condition {KafkaRecord.Shorten(Condition.Description)}".TrimEnd(),
        ];
        return string.Join(" and", parts.OfType<string>());
    }

    private static string? Presence(bool? isMissing, string part) => isMissing switch
    {
        true => $" without a {part}",
        false => $" with a {part}",
        null => null,
    };

    private bool HasKey(KafkaRecord record) => Key?.Matches(record.KeyBytes, record.DecodedKey) ?? LacksKey != record.KeyBytes.HasValue;

    private bool HasValue(KafkaRecord record) => Value?.Matches(record.ValueBytes, record.DecodedValue) ?? IsTombstone != record.ValueBytes.HasValue;

    private bool HasHeaders(KafkaRecord record) => Headers.All(header => header.IsIn(record));
}
