using Compat.Log.Segments;
using Compat.Tools.Framework;
using Compat.Wire;

namespace Compat.Tools.Dumping;

/// <summary>kafka-dump-log. It only reads, so it also works on the files of a running broker.</summary>
internal static class DumpLogTool
{
    public static Command Declare() => new(Dialect.Jopt, "Prints segments, indexes and snapshots of a data directory.", run => Task.FromResult(Run(run)))
    {
        DescribeParseError = ToolException.Uncaught,
        OnFailure = ToolException.ReportUncaught,
        Options =
        [
            Option.Value("files", "FILE", ".log, .index, .timeindex, .txnindex, .snapshot or .checkpoint files, separated by commas").Required(),
            Option.Flag("deep-iteration", "print each record, without its key and value"),
            Option.Flag("print-data-log", "print each record with its key and value; every decoder implies it"),
            Option.Flag("skip-record-metadata", "print only the key and value of a record"),
            Option.Flag("offsets-decoder", "decode records of __consumer_offsets"),
            Option.Flag("transaction-log-decoder", "decode records of __transaction_state"),
            Option.Flag("share-group-state-decoder", "decode records of __share_group_state"),
            Option.Flag("cluster-metadata-decoder", "decode records of the metadata log and its snapshots"),
            Option.Flag("remote-log-metadata-decoder", "not supported, because Compat has no tiered storage"),
            Option.OptionalValue("key-decoder-class", "CLASS", "org.apache.kafka.tools.api.StringDecoder, IntegerDecoder, LongDecoder, or DefaultDecoder for hexadecimal"),
            Option.OptionalValue("value-decoder-class", "CLASS", "the same for values"),
            Option.Value("max-bytes", "BYTES", "print only the batches within the first BYTES of each file"),
            Option.Flag("verify-index-only", "compare an index with its segment without printing it"),
            Option.Flag("index-sanity-check", "only check the size and the last entry of an index"),
            Option.Value("max-message-size", "BYTES", "the largest batch that an index entry may point to").Default("5242880"),
            Option.Output(),
        ],
    };

    private static int Run(ToolRun run)
    {
        if (run.Arguments.Has("remote-log-metadata-decoder"))
        {
            throw new UsageException("--remote-log-metadata-decoder is not supported, because Compat has no tiered storage.");
        }

        var findings = new Findings(run);
        var log = new LogDump(run, findings, RecordDecoders.Select(run.Arguments));
        try
        {
            foreach (string path in run.Arguments.Text("files")!.Split(',', StringSplitOptions.RemoveEmptyEntries))
            {
                run.Out.WriteLine($"Dumping {path}");
                Dump(run, findings, log, path);
            }
        }
        catch (WireFormatException e)
        {
            throw new ToolException($"Found invalid record structure: {e.Message}", "org.apache.kafka.common.InvalidRecordException");
        }
        finally
        {
            findings.Flush();
        }

        return findings.HasDamage ? run.LenientExitCode : 0;
    }

    private static void Dump(ToolRun run, Findings findings, LogDump log, string path)
    {
        string stem = Path.GetFileName(path).Split('.')[0];
        switch (Path.GetExtension(path))
        {
            case LogFileNames.LogSuffix:
                long baseOffset = JavaText.ParseLong(stem);
                run.Out.WriteLine($"Log starting offset: {baseOffset}");
                log.Print(path, baseOffset);
                break;
            case ".checkpoint":
                run.Out.WriteLine(stem == "bootstrap" ? "KRaft bootstrap snapshot"
                    : stem.Split('-') is [var offset, var epoch] ? $"Snapshot end offset: {JavaText.ParseLong(offset)}, epoch: {JavaText.ParseInt(epoch)}"
                    : throw new ToolException($"The name of a snapshot is OFFSET-EPOCH.checkpoint, not {Path.GetFileName(path)}"));
                log.Print(path, baseOffset: 0);
                break;
            case LogFileNames.OffsetIndexSuffix or LogFileNames.TimeIndexSuffix:
                new IndexDump(run, findings, path, JavaText.ParseLong(stem)).Print();
                break;
            case LogFileNames.TransactionIndexSuffix:
                ProducerDump.PrintTransactionIndex(run, path);
                break;
            case LogFileNames.ProducerSnapshotSuffix:
                ProducerDump.PrintSnapshot(run, findings, path);
                break;
            default:
                run.Error.WriteLine($"Ignoring unknown file {path}");
                break;
        }
    }
}
