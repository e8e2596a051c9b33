namespace Compat.Testing.Records;

/// <summary>A condition on records. Its ToString follows the word "record" in a message, and is empty if any record matches.</summary>
internal interface IWantedRecord
{
    bool IsMetBy(KafkaRecord record);

    /// <summary>The records, the most similar first.</summary>
    IEnumerable<KafkaRecord> Nearest(IReadOnlyList<KafkaRecord> records);
}
