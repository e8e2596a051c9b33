using System.Text.RegularExpressions;
using Compat.Log.Files;
using Compat.Log.Tests.Moving;
using Compat.Platform.Files;

namespace Compat.Log.Tests;

public sealed partial class LogFilesTests
{
    private readonly MoveFixture _fixture = new();

    public static TheoryData<string> SmallFiles => [.. LogFiles.All.Select(file => file.Name).Where(name => !name.StartsWith(LogFile.AnyOffset, StringComparison.Ordinal))];

    [Theory]
    [MemberData(nameof(SmallFiles))]
    public void A_move_copies_what_the_table_says(string name)
    {
        using LogManager manager = _fixture.Start();
        PartitionLog log = MakeLogWith(manager, name);

        manager.Mover.Move(MoveFixture.Partition, Path.GetFullPath("/b"));
        _fixture.UntilIn(manager, "/b");

        Assert.Equal(Find(name).IsMoved, _fixture.Memory.FileExists(Path.Combine(log.DirectoryPath, name)));
    }

    [Theory]
    [MemberData(nameof(SmallFiles))]
    public void A_start_keeps_what_the_table_says(string name)
    {
        string path;
        using (LogManager first = _fixture.Start())
        {
            path = Path.Combine(MakeLogWith(first, name).DirectoryPath, name);
        }

        using LogManager second = _fixture.Start();

        Assert.Equal(Find(name).IsKept, _fixture.Memory.FileExists(path));
    }

    [Fact]
    public void The_manual_lists_the_files_of_the_table()
    {
        string manual = File.ReadAllText(Path.Combine(Paths.Repository, "docs", "internals", "FORMATS.md"));
        string table = manual[manual.IndexOf("| partition file |", StringComparison.Ordinal)..manual.IndexOf("| directory file |", StringComparison.Ordinal)];

        IEnumerable<string> listed = table.Split('\n').Where(row => row.StartsWith("| `", StringComparison.Ordinal))
            .SelectMany(row => Code().Matches(row.Split('|')[1]))
            .Select(match => match.Groups[1].Value);

        Assert.Equal(LogFiles.All.Where(file => file.IsKept).Select(file => file.Name).Order(), listed.Order());
    }

    private static LogFile Find(string name) => LogFiles.All.Single(file => file.Name == name);

    [GeneratedRegex("`([^`]+)`")]
    private static partial Regex Code();

    private PartitionLog MakeLogWith(LogManager manager, string name)
    {
        PartitionLog log = MoveFixture.Make(manager);
        MoveFixture.Append(log, MoveFixture.Numbers(0, 10));
        log.Flush();
        string path = Path.Combine(log.DirectoryPath, name);
        if (!_fixture.Memory.FileExists(path))
        {
            _fixture.Memory.WriteAllBytes(path, [], flush: false);
        }

        return log;
    }
}
