using System.Reflection;
using System.Text.RegularExpressions;
using Compat.Platform.Background;
using Xunit.Sdk;
using Xunit.v3;

namespace Compat.Tests;

/// <summary>
/// Collects the internal errors of all brokers that tests start. An error fails the test that started its broker. If that test is over, or
/// a shared fixture started the broker, the error fails the next test that ends. As an assembly fixture, this class reports the rest.
/// </summary>
internal sealed class UnexpectedExceptions : IDisposable
{
    private const int MaxKept = 100;

    private static readonly object Gate = new();
    private static readonly List<(ITest? Owner, Func<string> Describe)> Errors = [];
    private static readonly HashSet<string> RunningTests = [];

    public UnexpectedExceptions()
    {
        AppContext.SetData(InternalErrors.ObserverName, (Action<string>)(text => Add(TestContext.Current.Test, () => text)));
        TaskScheduler.UnobservedTaskException += OnUnobserved;
    }

    /// <summary>Records a logged exception if it is an internal error.</summary>
    public static void Check(ITest? owner, string message, Exception exception)
    {
        if (InternalErrors.Includes(exception))
        {
            Add(owner, () => $"{message}\n{exception}");
        }
    }

    public static void Add(ITest? owner, Func<string> describe)
    {
        lock (Gate)
        {
            if (Errors.Count < MaxKept)
            {
                Errors.Add((owner, describe));
            }
        }
    }

    /// <summary>Removes and returns the errors of the current test, which has planted them.</summary>
    public static string[] TakeOwn() => Take(owner => owner?.UniqueID == TestContext.Current.Test!.UniqueID);

    public void Dispose()
    {
        // The runtime reports an unobserved exception only when it finalizes the task.
        GC.Collect();
        GC.WaitForPendingFinalizers();
        FailIfAny(Take(_ => true));
    }

    private static string[] Take(Func<ITest?, bool> isWanted)
    {
        lock (Gate)
        {
            var taken = Errors.FindAll(error => isWanted(error.Owner));
            Errors.RemoveAll(taken.Contains);
            return [.. taken.Select(error => $"Internal error in a broker of {error.Owner?.TestDisplayName ?? "a fixture or another test"}: {error.Describe()}")];
        }
    }

    private static void FailIfAny(string[] errors) => Assert.True(errors.Length == 0, string.Join("\n\n", errors));

    // Tests abandon their own tasks on purpose, so a task counts only if it ran nothing but the broker's code.
    private static void OnUnobserved(object? sender, UnobservedTaskExceptionEventArgs unobserved)
    {
        string text = unobserved.Exception.ToString();
        bool hasBrokerFrame = Regex.IsMatch(text, @" Compat\.(Brokers|Replication|Coordination|Log|Web)\.");
        bool hasTestFrame = Regex.IsMatch(text, @" Compat\.(\w+\.)*(Tests|Testing)\.");
        if (hasBrokerFrame && !hasTestFrame)
        {
            Check(null, "A task failed, and nothing awaited it", unobserved.Exception);
        }
    }

    /// <summary>Directory.Build.targets applies this to every test.</summary>
    internal sealed class FailTestAttribute : BeforeAfterTestAttribute
    {
        public override void Before(MethodInfo methodUnderTest, IXunitTest test)
        {
            lock (Gate)
            {
                RunningTests.Add(test.UniqueID);
            }
        }

        public override void After(MethodInfo methodUnderTest, IXunitTest test)
        {
            lock (Gate)
            {
                RunningTests.Remove(test.UniqueID);
                FailIfAny(Take(owner => owner is null || !RunningTests.Contains(owner.UniqueID)));
            }
        }
    }
}
