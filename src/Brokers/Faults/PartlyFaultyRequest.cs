using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Wire;

namespace Compat.Brokers.Faults;

/// <summary>A request of which some partitions are answered with an error and the others are carried out.</summary>
/// <param name="fault">What was asked for.</param>
/// <param name="handler">What carries out the rest.</param>
/// <param name="failed">The request with the partitions that fail alone.</param>
/// <param name="rest">The request with the others.</param>
/// <param name="time">For delays.</param>
internal sealed class PartlyFaultyRequest(Fault fault, ApiHandler handler, object failed, object rest, TimeProvider time)
    : FaultyRequest(fault, handler, rest, time)
{
    private readonly ErrorCode _error = fault.Error;

    /// <inheritdoc/>
    public override void Start(RequestContext context, Action carryOut) => Handler.StartDecoded(Request, context);

    /// <inheritdoc/>
    internal override void Encode(PendingRequest request, ResponseWriter output)
    {
        var context = (RequestContext)request;
        if (ErrorAnswers.To(failed, context.ApiVersion, _error) is not { } errors)
        {
            // A producer that waits for no answer learns of an error by the end of its connection.
            context.CloseConnection(Reason);
        }
        else if (context.Response is { } answer)
        {
            PartitionErrors.Add(errors, answer);
        }

        Handler.Encode(request, output);
    }
}
