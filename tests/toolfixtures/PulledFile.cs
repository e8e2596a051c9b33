using System.Text;
using Compat.Operations.States;
using Compat.Wire.Records;
using Record = Compat.Wire.Records.Record;

namespace Compat.Tools.Tests;

/// <summary>A run of compat pull, and the file that it has written.</summary>
internal sealed class PulledFile
{
    public const string Name = "pulled.tar";

    private PulledFile(ToolResult result, byte[] bytes)
    {
        (Result, Text) = (result, Encoding.Latin1.GetString(bytes));
        StateReader reader = StateReader.Check(() => new MemoryStream(bytes));
        State = reader.State;
        reader.Load(Keep, nowMs: 0);
    }

    public ToolResult Result { get; }

    /// <summary>The bytes of the archive, which is not compressed.</summary>
    public string Text { get; }

    public SavedState State { get; }

    public List<RecordBatchHeader> Batches { get; } = [];

    public List<PulledRecord> Records { get; } = [];

    public static async Task<PulledFile> PullAsync(string address, string[] arguments, string? mask = null)
    {
        using var call = new ToolCall { Files = { ["mask.yaml"] = mask ?? "" } };
        ToolResult result = await call.StartAsync("pull", ["-b", address, "--to", Name, .. arguments, .. mask is null ? [] : (string[])["--mask", "mask.yaml"]]);
        Assert.True(result.ExitCode == 0, result.ToString());
        return new PulledFile(result, await File.ReadAllBytesAsync(Path.Combine(call.Directory, Name)));
    }

    private void Keep(SavedTopic topic, int partition, Memory<byte> batches)
    {
        foreach (RecordBatch batch in new RecordBatches(batches))
        {
            Batches.Add(batch.Header);
            foreach (Record record in batch.Records())
            {
                List<string> headers = [];
                foreach (RecordHeaderView header in record.Headers)
                {
                    headers.Add($"{Encoding.UTF8.GetString(header.Key)}={Encoding.UTF8.GetString(header.Value)}");
                }

                byte[]? key = record.IsKeyNull ? null : record.Key.ToArray(), value = record.IsValueNull ? null : record.Value.ToArray();
                Records.Add(new(topic.Name, partition, record.Offset, record.Timestamp, key, value, string.Join(',', headers)));
            }
        }
    }
}

internal sealed record PulledRecord(string Topic, int Partition, long Offset, long Timestamp, byte[]? KeyBytes, byte[]? ValueBytes, string Headers)
{
    public string? Key => KeyBytes is null ? null : Encoding.UTF8.GetString(KeyBytes);

    public string? Value => ValueBytes is null ? null : Encoding.UTF8.GetString(ValueBytes);
}
