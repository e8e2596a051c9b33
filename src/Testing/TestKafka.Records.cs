using Compat.Testing.Records;

namespace Compat.Testing;

/// <summary>What the test's writes and assertions remember between calls.</summary>
public sealed partial class TestKafka
{
    internal LateRecords LateRecords { get; } = new();

    internal LargeCounts LargeCounts { get; } = new();

    internal StartOffsets StartOffsets { get; } = new();

    internal StoredKeys StoredKeys { get; } = new();

    internal OwnRecords OwnRecords { get; } = new();

    internal SeededRecords SeededRecords { get; } = new();

    private void NoteRestore()
    {
        StoredKeys.Clear();
        Consumers.Inputs.Clear();
        StartOffsets.NoteRestore(this);
    }
}
