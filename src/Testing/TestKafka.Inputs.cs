using Compat.Testing.Records;
using Compat.Testing.Traffic;
using Compat.Wire;

namespace Compat.Testing;

/// <summary>What absences need to know about the records that the test has sent.</summary>
public sealed partial class TestKafka
{
    internal SentValues SentValues { get; } = new();

    internal int MaxRequestBytes => _configs[0].Connections.MaxRequestBytes;

    /// <summary>Call it before the test sends a record.</summary>
    internal TestInput BeginInput(TopicPartition partition, ReadOnlyMemory<byte>? value)
    {
        if (value is { } bytes)
        {
            SentValues.Add(partition.Topic, bytes.Span);
        }

        return Consumers.Inputs.Begin(partition);
    }
}
