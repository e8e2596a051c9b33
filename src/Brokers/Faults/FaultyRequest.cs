using System.Buffers;
using System.Buffers.Binary;
using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Platform.Background;

namespace Compat.Brokers.Faults;

/// <summary>A request that a fault has hit. Later requests on its connection wait for it, as with a slow broker.</summary>
internal class FaultyRequest(Fault fault, Connection connection, ApiHandler handler, object request, TimeProvider time) : InterceptedRequest
{
    private const double MaxTimerMs = uint.MaxValue - 1;

    private readonly long _createdAt = time.GetTimestamp();

    /// <inheritdoc/>
    public override ApiHandler Handler => handler;

    /// <summary>The fault.</summary>
    public Fault Fault => fault;

    /// <summary>What the fault does.</summary>
    public FaultEffect Effect => fault.Effect;

    /// <summary>Whether the client loses all or part of the response.</summary>
    public bool TakesAnswer => fault.Effect is FaultEffect.LoseAnswer or FaultEffect.CutAnswer;

    /// <summary>The request.</summary>
    public object Request => request;

    /// <summary>The logged reason for closing the connection.</summary>
    protected string Reason => $"a fault was injected: {fault.Effect} of {handler.Key}";

    /// <inheritdoc/>
    internal override bool WaitsForOthers => fault.Effect is FaultEffect.Delay or FaultEffect.Drop or FaultEffect.Hold || handler.WaitsForOthers;

    /// <inheritdoc/>
    public override void Start(RequestContext context, Action carryOut)
    {
        switch (fault.Effect)
        {
            case FaultEffect.Answer when FaultResponses.To(request, context.ApiVersion, fault.Error) is { } answer:
                handler.OnRefused(request, fault.Error);
                context.Complete(answer);
                break;
            case FaultEffect.Answer or FaultEffect.Close:
                // A producer with acks=0 reads no response, so Kafka also reports its errors by closing the connection.
                context.CloseConnection(Reason);
                context.Complete(null);
                break;
            case FaultEffect.Drop:
                Drop(context);
                break;
            case FaultEffect.Delay:
                time.StartWork("delayed request", OnFailure.Continue, () => ProcessAfterAsync(DelayAsync(context), context, carryOut));
                break;
            case FaultEffect.Hold:
                time.StartWork("held request", OnFailure.Continue, () => ProcessAfterAsync(fault.Released.WaitAsync(context.ConnectionClosed), context, carryOut));
                break;
            default:
                carryOut();
                break;
        }
    }

    /// <inheritdoc/>
    internal override void Encode(PendingRequest request, ResponseWriter output)
    {
        if (!TakesAnswer)
        {
            handler.Encode(request, output);
            return;
        }

        // No other response follows: a closing connection starts no request, and none ran concurrently with this one.
        var context = (RequestContext)request;
        context.CloseConnection(Reason);
        if (fault.Effect == FaultEffect.CutAnswer)
        {
            WritePrefix(context, output);
        }
    }

    private void Drop(RequestContext context)
    {
        CancellationTokenRegistration closing = CloseOnAbort();
        context.ConnectionClosed.Register(() =>
        {
            closing.Unregister();
            context.Complete(null);
        });
    }

    private async Task DelayAsync(RequestContext context)
    {
        using CancellationTokenRegistration closing = CloseOnAbort();
        Task timer = Task.Delay(RemainingDelay(), time, context.ConnectionClosed);

        // A test can see the hit and advance the clock at any moment before the timer exists.
        if (RemainingDelay() > TimeSpan.Zero)
        {
            await timer;
        }
    }

    // Timers truncate to whole milliseconds.
    private TimeSpan RemainingDelay()
    {
        TimeSpan remaining = fault.Delay - time.GetElapsedTime(_createdAt);
        return TimeSpan.FromMilliseconds(Math.Ceiling(Math.Clamp(remaining.TotalMilliseconds, 0, MaxTimerMs)));
    }

    // A test can see the hit and abort the fault before this request starts. The registration then closes the connection at once.
    private CancellationTokenRegistration CloseOnAbort() => fault.Aborted.Register(() =>
    {
        connection.Info.IsClosedByRequest = true;
        connection.Abort();
    });

    private void WritePrefix(RequestContext context, ResponseWriter output)
    {
        var answer = new ArrayBufferWriter<byte>();
        answer.Advance(answer.GetSpan(sizeof(int))[..sizeof(int)].Length);
        handler.Write(context, answer);
        byte[] bytes = answer.WrittenSpan.ToArray();
        BinaryPrimitives.WriteInt32BigEndian(bytes, bytes.Length - sizeof(int));
        output.Write(bytes.AsSpan(0, Math.Min(fault.AnswerBytes, bytes.Length - 1)));
    }

    private static async Task ProcessAfterAsync(Task wait, RequestContext context, Action carryOut)
    {
        await wait.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (wait.IsCompletedSuccessfully)
        {
            carryOut();
        }
        else
        {
            // The connection has closed.
            context.Complete(null);
        }
    }
}
