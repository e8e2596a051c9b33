using System.Text;
using Compat.Tools.Framework;
using Compat.Wire;

namespace Compat.Tools.Groups;

/// <summary>A row of <see cref="OffsetFile"/>. The group is null in a file for one group.</summary>
internal sealed record PlannedOffset(string? Group, TopicPartition Partition, long Offset)
{
    /// <summary>The row as CSV. Kafka quotes long names, and names with a character before the hyphen.</summary>
    public override string ToString() => $"{(Group is null ? "" : $"{Quoted(Group)},")}{Quoted(Partition.Topic)},{Partition.Partition},{Offset}";

    private static string Quoted(string name) => name.Length > 24 || name.Any(each => each < '-') ? $"\"{name.Replace("\"", "\"\"", StringComparison.Ordinal)}\"" : name;
}

/// <summary>The CSV file of <c>--export</c> and <c>--from-file</c>: [GROUP,]TOPIC,PARTITION,OFFSET.</summary>
internal static class OffsetFile
{
    public static List<PlannedOffset> Read(ToolFiles files, string path, bool needsGroup)
    {
        string text;
        try
        {
            text = files.ReadText(path);
        }
        catch (ToolException e)
        {
            throw new ToolException($"Unable to read file {path}", "java.io.IOException") { Advice = e.Advice };
        }

        string[] lines = text.ReplaceLineEndings("\n").Split('\n');
        List<PlannedOffset> rows = [];
        for (int i = 0; i < lines.Length; i++)
        {
            // Spreadsheets save an empty row as commas, and may add empty columns.
            string line = lines[i].TrimEnd(',', ' ', '\t');
            if (line.Length == 0)
            {
                continue;
            }

            string place = $"Line {i + 1} of {path}";
            List<string> fields = FieldsOf(line);
            if (ParseRow(fields, needsGroup) is not { } row)
            {
                throw Invalid(fields, $"{place} must be {(needsGroup ? "GROUP," : "")}TOPIC,PARTITION,OFFSET.");
            }

            if (row.Offset < 0)
            {
                throw new UsageException("Invalid negative offset")
                {
                    Advice = $"{place} has the offset {row.Offset}. Use --to-earliest or --to-latest for an end of the log.",
                };
            }

            rows.Add(row);
        }

        return rows;
    }

    private static PlannedOffset? ParseRow(List<string> fields, bool needsGroup) =>
        (fields.Count == 4 || (fields.Count == 3 && !needsGroup)) && JavaText.TryParse(fields[^2], 0, int.MaxValue) is { } partition && JavaText.TryParse(fields[^1]) is { } offset
            ? new PlannedOffset(fields.Count == 4 ? fields[0] : null, new TopicPartition(fields[^3], (int)partition), offset)
            : null;

    /// <summary>Kafka takes a row with another separator for the name of a topic.</summary>
    private static ToolException Invalid(List<string> fields, string advice) => fields is [var only] && only.AsSpan().ContainsAny(";\t |:")
        ? new($"Failed to fetch metadata for partition {only}-0 due to invalid topic `{only}`", JavaText.ExceptionOf(ErrorCode.InvalidTopicException)) { Advice = advice }
        : new("Reset plan CSV file is not following the format `TOPIC,PARTITION,OFFSET`.", IsoTime.ParseException) { Advice = advice };

    private static List<string> FieldsOf(string line)
    {
        List<string> fields = [];
        var field = new StringBuilder();
        bool isQuoted = false;
        foreach (char each in line)
        {
            isQuoted ^= each == '"';
            if (each == ',' && !isQuoted)
            {
                fields.Add(field.ToString());
                field.Clear();
            }
            else
            {
                field.Append(each);
            }
        }

        fields.Add(field.ToString());
        return fields.ConvertAll(raw => raw.Trim() is ['"', .. var inner, '"'] ? inner.Replace("\"\"", "\"", StringComparison.Ordinal) : raw.Trim());
    }
}
