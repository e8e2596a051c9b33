using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Compat.Platform.Processes;

/// <summary>A <see cref="ProcessTree"/> in a job, which Windows ends when its handle closes.</summary>
internal sealed partial class WindowsProcessTree : ProcessTree
{
    // JOBOBJECT_BASIC_ACCOUNTING_INFORMATION and the 64-bit JOBOBJECT_EXTENDED_LIMIT_INFORMATION, as arrays of 32-bit words.
    private const int AccountingClass = 1;
    private const int AccountingWords = 12;
    private const int ActiveProcessesWord = 10;
    private const int LimitsClass = 9;
    private const int LimitsWords = 36;
    private const int LimitFlagsWord = 4;
    private const int KillOnClose = 0x2000;

    private readonly Process _process;
    private readonly SafeFileHandle _job;
    private readonly bool _isInJob;

    public WindowsProcessTree(ChildCommand command)
    {
        _job = CreateJob(attributes: 0, name: 0);
        int[] limits = new int[LimitsWords];
        limits[LimitFlagsWord] = KillOnClose;
        bool hasJob = SetInformation(_job, LimitsClass, limits, LimitsWords * sizeof(int)) != 0;
        try
        {
            _process = Process.Start(Describe(command))!;
        }
        catch (Win32Exception e)
        {
            _job.Dispose();
            throw new ChildStartException(command.Words[0], e.NativeErrorCode);
        }

        _isInJob = hasJob && Assign(_job, _process.SafeHandle) != 0;
        Id = _process.Id;
        if (command.Streams == ChildStreams.Captured)
        {
            _process.StandardInput.Close();
            Output = _process.StandardOutput.BaseStream;
            Error = _process.StandardError.BaseStream;
        }

        Exited = WaitForExitAsync();
    }

    public override Task<int> Exited { get; }

    public override bool HasProcesses
    {
        get
        {
            int[] counts = new int[AccountingWords];
            bool isKnown = !_job.IsClosed && QueryInformation(_job, AccountingClass, counts, AccountingWords * sizeof(int), 0) != 0;
            return !Exited.IsCompleted || (isKnown && counts[ActiveProcessesWord] > 0);
        }
    }

    /// <summary>Every process of a console gets its Ctrl+C.</summary>
    public override bool GetsKeyboardSignals => true;

    public override void Signal(ChildSignal signal)
    {
        if (_job.IsClosed)
        {
            return;
        }

        if (!_isInJob || Terminate(_job, SignalExitBase + (int)signal) == 0)
        {
            _process.Kill(entireProcessTree: true);
        }
    }

    private protected override void Release()
    {
        _job.Dispose();
        _process.Dispose();
    }

    private static ProcessStartInfo Describe(ChildCommand command)
    {
        bool isCaptured = command.Streams == ChildStreams.Captured;
        var start = new ProcessStartInfo(FindProgram(command.Words[0]), command.Words.Skip(1))
        {
            Arguments = command.WindowsArguments ?? "",
            RedirectStandardInput = isCaptured,
            RedirectStandardOutput = isCaptured,
            RedirectStandardError = isCaptured,
        };
        foreach ((string name, string value) in command.Variables)
        {
            start.Environment[name] = value;
        }

        return start;
    }

    /// <summary>Windows itself adds only .exe to a name, but npm and mvn are .cmd files.</summary>
    private static string FindProgram(string name)
    {
        string[] endings = [".exe", ".cmd", ".bat"];
        string[] folders = Path.GetFileName(name) == name ? (Environment.GetEnvironmentVariable("PATH") ?? "").Split(';') : ["."];
        string? found = folders.Where(folder => folder.Length > 0)
            .SelectMany(folder => endings.Select(ending => Path.Combine(folder.Trim('"'), name + ending)))
            .FirstOrDefault(Path.Exists);
        return found is null ? name : Path.GetFullPath(found);
    }

    private async Task<int> WaitForExitAsync()
    {
        await _process.WaitForExitAsync();
        return _process.ExitCode;
    }

    [LibraryImport("kernel32", EntryPoint = "CreateJobObjectW")]
    private static partial SafeFileHandle CreateJob(nint attributes, nint name);

    [LibraryImport("kernel32", EntryPoint = "SetInformationJobObject")]
    private static partial int SetInformation(SafeFileHandle job, int kind, [In] int[] information, int bytes);

    [LibraryImport("kernel32", EntryPoint = "QueryInformationJobObject")]
    private static partial int QueryInformation(SafeFileHandle job, int kind, [Out] int[] information, int bytes, nint writtenBytes);

    [LibraryImport("kernel32", EntryPoint = "AssignProcessToJobObject")]
    private static partial int Assign(SafeFileHandle job, SafeProcessHandle process);

    [LibraryImport("kernel32", EntryPoint = "TerminateJobObject")]
    private static partial int Terminate(SafeFileHandle job, int exitCode);
}
