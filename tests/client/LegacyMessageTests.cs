using System.Text;
using Compat.Client.Reading;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;
using Record = Compat.Wire.Records.Record;

namespace Compat.Client.Tests;

public sealed class LegacyMessageTests
{
    // kafka-python encoded the messages. Each magic has them plain, and with gzip, snappy and lz4.
    [Theory]
    [InlineData(0, "AAAAAAAAAAUAAAAPUd86MgAA/////wAAAAFhAAAAAAAAAAcAAAAPkIIE9gAAAAAAAWv/////")]
    [InlineData(0, "AAAAAAAAAAcAAABFpPRf/AAB/////wAAADcfiwgAxe8yawL/Y2AAA1Yg5g+8b2XEwPAfCIA8xkSIDAM7SGpCE8s3MI8xGyQPAN7UN8Q2AAAA")]
    [InlineData(0, "AAAAAAAAAAcAAABT5IA10QAC/////wAAAEWCU05BUFBZAAAAAAEAAAABAAAAMTYAAAkBTAUAAAAPUd86"
        + "MgAA/////wAAAAFhCRoEAAcBGziQggT2AAAAAAABa/////8=")]
    [InlineData(0, "AAAAAAAAAAcAAABP9ZzMMwAD/////wAAAEEEIk0YYEAaMgAAABIAAQDyBQUAAAAPUd86MgAA/////wAA"
        + "AAFhGgAgAAcbAPAAkIIE9gAAAAAAAWv/////AAAAAA==")]
    [InlineData(1, "AAAAAAAAAAUAAAAXimXpbQEAAAAAAAAAA+j/////AAAAAWEAAAAAAAAABwAAABeAxWbnAQAAAAAAAAAH0AAAAAFr/////w==")]
    [InlineData(1, "AAAAAAAAAAcAAABQ2Mb+zwEBAAAAAAAAAAD/////AAAAOh+LCADF7zJrAv9jYIAD8a7Ul7mMUA7zi/9A"
        + "AGQwJkJFmEBKGo6mPYcpYb8Aks4GqQMAuWBptkYAAAA=")]
    [InlineData(1, "AAAAAAAAAAcAAABecyQOjgECAAAAAAAAAAD/////AAAASIJTTkFQUFkAAAAAAQAAAAEAAAA0RgAAGQEU"
        + "F4pl6W0BDRAoA+j/////AAAAAWENEiACAAAAF4DFZucRIygH0AAAAAFr/////w==")]
    [InlineData(1, "AAAAAAAAAAcAAABgv6sLBQEDAAAAAAAAAAD/////AAAASgQiTRhoQEYAAAAAAAAASzMAAAAWAAEAYxeK"
        + "ZeltARAAswPo/////wAAAAFhEgCUAgAAABeAxWbnIwCwB9AAAAABa/////8AAAAA")]
    public void FetchedRecords_reads_old_messages_beside_batches_and_refuses_damaged_ones(int magic, string base64)
    {
        byte[] old = Convert.FromBase64String(base64);
        using var batch = new RecordBatchBuilder { BaseOffset = 8 };
        batch.Append(3000, null, "b"u8.ToArray());
        string[] expected = magic == 0 ? ["5 -1 null a", "7 -1 k null"] : ["5 1000 null a", "7 2000 k null"];

        Assert.Equal([.. expected, "8 3000 null b"], Read([.. old, .. batch.Build(), .. old[..20]], from: 5));
        Assert.Equal(expected[1..], Read(old, from: 6));

        old[^1] ^= 1;
        Assert.Contains("wrong checksum", Assert.Throws<WireFormatException>(() => Read(old, from: 5)).Message);
    }

    private static List<string> Read(byte[] bytes, long from)
    {
        List<string> lines = [];
        foreach (Record record in new FetchedRecords(new TopicPartition("t", 0), from, new FetchResponse.PartitionData { Records = bytes }))
        {
            string key = record.IsKeyNull ? "null" : Encoding.UTF8.GetString(record.Key);
            string value = record.IsValueNull ? "null" : Encoding.UTF8.GetString(record.Value);
            lines.Add($"{record.Offset} {record.Timestamp} {key} {value}");
        }

        return lines;
    }
}
