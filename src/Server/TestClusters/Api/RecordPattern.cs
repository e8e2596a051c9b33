using Compat.Operations.Records;
using Compat.Testing;
using Compat.Testing.Records;
using Compat.Wire.Records;

namespace Compat.Server.TestClusters.Api;

/// <summary>The record that an expectation describes.</summary>
internal sealed class RecordPattern : IWantedRecord
{
    private readonly PayloadPattern? _key;
    private readonly PayloadPattern? _value;
    private readonly RecordHeader[] _headers;

    // Every poll offers all records again, and a comparison may parse JSON.
    private readonly Dictionary<KafkaRecord, bool> _results = [];

    public RecordPattern(RecordExpectation request)
    {
        RecordLine line = RecordJson.Parse(request.Key, request.Value, request.Headers);
        _key = request.Key is { } key ? new PayloadPattern(key, line.Key.Bytes.GetValueOrDefault()) : null;
        _value = request.Value is { } value ? new PayloadPattern(value, line.Value.Bytes.GetValueOrDefault()) : null;
        _headers = line.Headers ?? [];
    }

    public bool IsMetBy(KafkaRecord record)
    {
        if (!_results.TryGetValue(record, out bool isMet))
        {
            isMet = HasKey(record) && HasHeaders(record) && HasValue(record);
            _results[record] = isMet;
        }

        return isMet;
    }

    public IEnumerable<KafkaRecord> Nearest(IReadOnlyList<KafkaRecord> records) =>
        records.OrderByDescending(HasKey).ThenByDescending(HasValue).ThenByDescending(HasHeaders).ThenByDescending(each => each.Timestamp);

    public override string ToString()
    {
        string?[] parts =
        [
            _key is null ? null : $" with key {_key}",
            _value is null ? null : $" with value {_value}",
            .. _headers.Select(header => $" with header {header.Key}={KafkaRecord.Show(header.Value?.ToArray())}"),
        ];
        return string.Join(" and", parts.OfType<string>());
    }

    private static bool AreEqual(RecordHeader one, RecordHeader other) => one.Key == other.Key && one.Value.HasValue == other.Value.HasValue
        && one.Value.GetValueOrDefault().Span.SequenceEqual(other.Value.GetValueOrDefault().Span);

    private bool HasKey(KafkaRecord record) => _key is null || _key.Matches(record.KeyBytes, record.DecodedKey);

    private bool HasValue(KafkaRecord record) => _value is null || _value.Matches(record.ValueBytes, record.DecodedValue);

    private bool HasHeaders(KafkaRecord record) => _headers.All(wanted => record.HeaderBytes.Any(header => AreEqual(wanted, header)));
}
