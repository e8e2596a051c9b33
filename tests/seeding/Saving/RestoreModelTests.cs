using Compat.Log.Tests.Faults;
using Compat.Seeding.Saving;
using Xunit.Sdk;

namespace Compat.Seeding.Tests.Saving;

/// <summary>
/// Every record is in the brokers or in the undo file, or the user has replaced it knowingly.
/// A seed determines the steps and faults, but not the order of the brokers' threads.
/// </summary>
[Trait("Needs", "Time")]
public class RestoreModelTests
{
    private const int Steps = 40;

    private static readonly string[] Topics = ["a", "b", "c", SavingMachine.Replicated];
    private static readonly RestoreMode[] Modes =
        [RestoreMode.Replace, RestoreMode.Replace, RestoreMode.Undo, RestoreMode.Undo, RestoreMode.Add];

    [Fact]
    public Task Random_steps_of_one_and_three_brokers_in_one_directory_lose_no_record() =>
        TestSeeds.RunAsync(quick: 1, all: 3, RunRandomStepsAsync, first: 1);

    private static async Task RunRandomStepsAsync(int seed)
    {
        using var folder = new TemporaryDirectory();
        await using var one = new SavingMachine(Path.Combine(folder.Path, "data"));
        await using var three = new SavingMachine(Path.Combine(folder.Path, "data"), count: 3);
        RestoreModel[] models = [new(one), new(three)];
        List<string> files = [await PrepareAsync(models[0], folder)];
        var random = new Random(seed);
        for (int step = 0; step < Steps; step++)
        {
            int index = random.Next(models.Length);
            Log($"step {step} of {(index == 0 ? "one" : "three")}, running: {models[index].Machine.IsRunning}");

            // Each step has its own generator, so that its outcome does not change the later choices.
            await StepAsync(models[index], new Random(random.Next()), files, Path.Combine(folder.Path, $"{step}.tar.zst"), $"{step}");
        }

        foreach (RestoreModel model in models)
        {
            await model.Machine.KillAsync();
            await model.StartAsync();
        }
    }

    [Theory]
    [InlineData(RestoreMode.Replace)]
    [InlineData(RestoreMode.Undo)]
    public async Task A_kill_at_each_change_of_the_restore_files_loses_no_record(RestoreMode mode)
    {
        using var folder = new TemporaryDirectory();
        await using var machine = new SavingMachine(Path.Combine(folder.Path, "data"));
        var model = new RestoreModel(machine);
        string file = await PrepareAsync(model, folder);
        await model.RestoreAsync(RestoreMode.Replace, file);
        for (int change = 1; model.Kills == change - 1; change++)
        {
            await model.ProduceAsync("a", $"{change}");
            machine.KillAtChange(change, "restore");
            await model.RestoreAsync(mode, file);
            if (!machine.IsRunning)
            {
                await model.StartAsync();
            }
        }

        Assert.InRange(model.Kills, 8, 100);
    }

    [Fact]
    public async Task A_kill_at_each_change_of_a_replaced_log_in_a_Windows_folder_loses_and_revives_no_record()
    {
        using var folder = new TemporaryDirectory();
        await using var machine = new SavingMachine(Path.Combine(folder.Path, "data"), isWindowsFolder: true);
        var model = new RestoreModel(machine);
        string file = await PrepareAsync(model, folder);
        int movedSegments = 0;
        for (int change = 1; model.Kills == change - 1; change++)
        {
            await model.ProduceAsync("a", $"{change}");
            machine.Disk.Before = CountMovedSegments;
            machine.KillAtChange(change, path => path.Contains("/data/a-0", StringComparison.Ordinal));
            await model.RestoreAsync(RestoreMode.Replace, file);
            if (!machine.IsRunning)
            {
                await model.StartAsync();
            }
        }

        Assert.NotEqual(0, movedSegments);

        void CountMovedSegments(StorageOperation operation, string path)
        {
            if (operation == StorageOperation.Rename && Path.GetExtension(path) == ".log")
            {
                Interlocked.Increment(ref movedSegments);
            }
        }
    }

    [Fact]
    public async Task The_model_fails_if_the_undo_file_is_overwritten()
    {
        using var folder = new TemporaryDirectory();
        await using var machine = new SavingMachine(Path.Combine(folder.Path, "data"));
        var model = new RestoreModel(machine);
        string file = await PrepareAsync(model, folder);
        await model.ProduceAsync("a", "unsaved");
        machine.Disk.Before = (_, path) =>
        {
            if (Path.GetFileName(path) == "restore.applying")
            {
                File.Copy(file, Path.Combine(machine.Home, RestoreFiles.UndoName), overwrite: true);
            }
        };

        FailException failure = await Assert.ThrowsAsync<FailException>(() => model.RestoreAsync(RestoreMode.Replace, file));

        Assert.Contains("a/unsaved", failure.Message, StringComparison.Ordinal);
    }

    private static void Log(string line) => TestContext.Current.TestOutputHelper!.WriteLine(line);

    /// <summary>Starts the brokers, and saves a first file.</summary>
    private static async Task<string> PrepareAsync(RestoreModel model, TemporaryDirectory folder)
    {
        string file = Path.Combine(folder.Path, "first.tar.zst");
        await model.StartAsync();
        foreach (string topic in Topics[..^1])
        {
            await model.ProduceAsync(topic, "first");
        }

        await model.SaveAsync(file);
        return file;
    }

    private static async Task StepAsync(RestoreModel model, Random random, List<string> files, string newFile, string value)
    {
        SavingMachine machine = model.Machine;
        switch (random.Next(10))
        {
            case < 4:
                RestoreMode mode = Modes[random.Next(Modes.Length)];
                string file = files[random.Next(files.Count)];
                Log($"  restore {mode} {Path.GetFileName(file)} {AddFault(machine, random)}");
                await model.RestoreAsync(mode, file);
                break;
            case 4:
                Log("  save");
                if (await model.SaveAsync(newFile))
                {
                    files.Add(newFile);
                }

                break;
            case >= 5 when !machine.IsRunning:
                Log($"  start {AddFault(machine, random)}");
                await model.StartAsync();
                break;
            case 5 or 6:
                Log("  stop");
                await machine.EndAsync();
                break;
            case 7:
                Log("  kill");
                await machine.KillAsync();
                break;
        }

        // So that no two states are equal.
        if (machine.IsRunning)
        {
            await model.ProduceAsync(Topics[random.Next(Topics.Length)], value);
        }
    }

    private static string AddFault(SavingMachine machine, Random random)
    {
        switch (random.Next(7))
        {
            case 0:
                int ofRestore = random.Next(1, 12);
                machine.KillAtChange(ofRestore, "restore");
                return $"with a kill at change {ofRestore} of the restore files";
            case 1:
                int ofAll = random.Next(1, 150);
                machine.KillAtChange(ofAll, "");
                return $"with a kill at change {ofAll}";
            case 2 or 3:
                int bytes = random.Next(SavingMachine.RecordBytes * 3 / 2);
                machine.LeaveSpace(bytes);
                return $"with {bytes} bytes of space";
            default:
                return "";
        }
    }
}
