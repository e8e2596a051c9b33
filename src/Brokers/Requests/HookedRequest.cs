using Compat.Brokers.Transport;
using Compat.Wire;

namespace Compat.Brokers.Requests;

/// <summary>
/// A client's request in the hands of a hook, which decides separately whether it takes effect and what the client receives. Later requests
/// of its connection wait until <see cref="Respond"/> or <see cref="Disconnect"/>. Its byte fields are valid until then.
/// </summary>
public sealed class HookedRequest
{
    private int _isEnded;

    internal HookedRequest(ArrivingRequest arrival, IRequest body, RequestContext context, int broker)
    {
        Arrival = arrival;
        Body = body;
        Context = context;
        Broker = broker;
    }

    /// <summary>The decoded request. The hook may change it before it is handled.</summary>
    public IRequest Body { get; }

    /// <summary>The header and the connection.</summary>
    public RequestContext Context { get; }

    /// <summary>The id of the receiving broker.</summary>
    public int Broker { get; }

    /// <summary>Why the broker has closed the connection, also long after this request; null if it has not.</summary>
    public string? CloseReason => Context.Connection.CloseReason?.Text;

    /// <summary>The handler's response; null if there is none.</summary>
    public IResponse? Response { get; private set; }

    /// <summary>The request as it arrived.</summary>
    internal ArrivingRequest Arrival { get; }

    /// <summary>Runs the normal handler, without sending its <see cref="Response"/>.</summary>
    public async Task HandleAsync()
    {
        var owner = new Owner(Context);
        var inner = new RequestContext(
            Context.Connection, Context.ApiKey, Context.ApiVersion, Context.CorrelationId, Context.ClientId, owner)
        {
            Frame = Context.Frame,
            Kind = Arrival.Handler,
            ReceivedAt = Context.ReceivedAt,
            Observer = owner,
        };
        Arrival.Handler.StartDecoded(Body, inner);
        await owner.Completion.Task;
        Context.Request = Body;
        Context.Resources = inner.Resources;
        Response = inner.Response as IResponse;
    }

    /// <summary>Refuses a part of the request in place of the handler, and returns that part's response without sending it.</summary>
    public IResponse Refuse(IRequest part, ErrorCode error)
    {
        Arrival.Handler.OnRefused(part, error);
        return part.ErrorResponse(Context.ApiVersion, error);
    }

    /// <summary>Ends the request with a response, or without one. It does nothing if the request has ended.</summary>
    public void Respond(IResponse? response)
    {
        if (Interlocked.Exchange(ref _isEnded, 1) == 0)
        {
            Context.Complete(response);
        }
    }

    /// <summary>Closes the connection, which discards its later requests. It does nothing if the request has ended.</summary>
    public void Disconnect()
    {
        if (Interlocked.Exchange(ref _isEnded, 1) == 0)
        {
            Context.CloseConnection($"a fault was injected at its {Context}");
            Context.Complete(null);
        }
    }

    /// <summary>Takes the connection's place for the handler. As an observer, it keeps the handler from releasing the frame.</summary>
    private sealed class Owner(RequestContext outer) : IRequestOwner, IRequestObserver
    {
        public TaskCompletionSource Completion { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public CancellationToken Closed => outer.ConnectionClosed;

        public bool ReadsFrame => true;

        public void Complete(PendingRequest request) => Completion.TrySetResult();

        public void Fail(PendingRequest request, Exception exception)
        {
            // A handler is cancelled when the client has closed the connection itself.
            if (!Closed.IsCancellationRequested)
            {
                Close($"its {outer} failed: {exception.Message}");
            }

            Complete(request);
        }

        public void Close(string reason) => outer.CloseConnection(reason);

        public void Mute(TimeSpan duration) => outer.Throttle("a quota", duration);

        public void OnAnswered(RequestContext request)
        {
            // The outer request has the real observers.
        }
    }
}
