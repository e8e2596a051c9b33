using Compat.Brokers.Requests;
using Compat.Brokers.Transport;

namespace Compat.Brokers.Faults;

/// <summary>A request in which some partitions fail and the others are processed.</summary>
/// <param name="fault">The fault.</param>
/// <param name="connection">The request's connection.</param>
/// <param name="handler">Processes the other partitions.</param>
/// <param name="failed">The request with only the failing partitions.</param>
/// <param name="rest">The request with the other partitions.</param>
/// <param name="time">For delays.</param>
internal sealed class PartlyFaultyRequest(Fault fault, Connection connection, ApiHandler handler, object failed, object rest, TimeProvider time)
    : FaultyRequest(fault, connection, handler, rest, time)
{
    /// <inheritdoc/>
    public override void Start(RequestContext context, Action carryOut)
    {
        Handler.OnRefused(failed, Fault.Error);
        Handler.StartDecoded(Request, context);
    }

    /// <inheritdoc/>
    internal override void Encode(PendingRequest request, ResponseWriter output)
    {
        var context = (RequestContext)request;
        if (FaultResponses.To(failed, context.ApiVersion, Fault.Error) is not { } errors)
        {
            // A producer with acks=0 learns of an error only when its connection closes.
            context.CloseConnection(Reason);
        }
        else if (context.Response is { } answer)
        {
            PartitionErrors.Add(errors, answer);
        }

        Handler.Encode(request, output);
    }
}
