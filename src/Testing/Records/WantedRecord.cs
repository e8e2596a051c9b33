namespace Compat.Testing.Records;

/// <summary>What a test expects of a record.</summary>
internal sealed class WantedRecord(string? key, string? value, Func<KafkaRecord, bool>? where, IEnumerable<KeyValuePair<string, string?>>? headers)
    : IWantedRecord
{
    private readonly KeyValuePair<string, string?>[] _headers = [.. headers ?? []];

    public bool IsMetBy(KafkaRecord record) => HasKey(record) && HasValue(record) && HasHeaders(record) && (where is null || where(record));

    /// <summary>The records ordered by similarity: first those with the key, the value or the headers, then the newest.</summary>
    public IEnumerable<KafkaRecord> Nearest(IReadOnlyList<KafkaRecord> records) => records
        .OrderByDescending(record => (key is not null && HasKey(record) ? 4 : 0) + (value is not null && HasValue(record) ? 2 : 0)
            + (_headers.Length > 0 && HasHeaders(record) ? 1 : 0))
        .ThenByDescending(record => record.Timestamp);

    /// <summary>The conditions as they follow the word "record" in a message; empty if any record matches.</summary>
    public override string ToString() => string.Join(" and", Parts.OfType<string>());

    private IEnumerable<string?> Parts =>
    [
        key is null ? null : $" with key {KafkaRecord.Show(key)}",
        value is null ? null : $" with value {KafkaRecord.Show(value)}",
        .. _headers.Select(header => $" with header {KafkaRecord.Show(header)}"),
        where is null ? null : " that meets the condition",
    ];

    private bool HasKey(KafkaRecord record) => key is null || record.Key == key;

    private bool HasValue(KafkaRecord record) => value is null || record.Value == value;

    private bool HasHeaders(KafkaRecord record) => Array.TrueForAll(_headers, record.Headers.Contains);
}
