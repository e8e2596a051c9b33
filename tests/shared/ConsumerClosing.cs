using System.Reflection;
using System.Runtime.InteropServices;
using Confluent.Kafka;

namespace Compat.Tests;

/// <summary>
/// librdkafka's <c>Close</c> can wait forever for a pending assignment: with a rebalance handler (its issue 4884), and for the first one
/// with group.protocol=consumer. So a test first waits for the assignment.
/// </summary>
internal static class ConsumerClosing
{
    /// <summary>Closes a consumer, and fails the test if that takes longer than the limit.</summary>
    public static void CloseInTime<TKey, TValue>(this IConsumer<TKey, TValue> consumer, TimeSpan? limit = null)
    {
        string name = consumer.Name;
        SafeHandle handle = NativeHandleOf(consumer);
        Task closing = Task.Factory.StartNew(consumer.Close, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        if (Task.WaitAny([closing], limit ?? Wait.Limit) == 0)
        {
            closing.GetAwaiter().GetResult();
            return;
        }

        // The test still disposes of the consumer. That must not free the client under the blocked call.
        bool isReferenced = false;
        handle.DangerousAddRef(ref isReferenced);
        Assert.Fail($"Close of the consumer {name} did not return within {(limit ?? Wait.Limit).TotalSeconds:0} s.");
    }

    private static SafeHandle NativeHandleOf(IClient client) =>
        (SafeHandle)typeof(Handle).GetProperty("LibrdkafkaHandle", BindingFlags.Instance | BindingFlags.NonPublic)!.GetValue(client.Handle)!;
}
