using System.Collections.Concurrent;
using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Transport;

/// <summary>
/// Heartbeats that are answered when the test says so, beside requests of the handlers that it names; the throttle time tells the
/// order in which they began.
/// </summary>
internal sealed class HeldHandler(params Type[] mayRunBeside) : ApiHandler<HeartbeatRequest, HeartbeatResponse>(HeartbeatRequest.UpToV4)
{
    private readonly BlockingCollection<Held> _held = [];
    private int _arrived;

    public int Count => _held.Count;

    internal override bool MayRunConcurrentlyWith(RequestKind earlier) => mayRunBeside.Contains(earlier.GetType());

    public override ValueTask<HeartbeatResponse?> HandleAsync(HeartbeatRequest request, RequestContext context)
    {
        var held = new Held(request, context, _arrived++);
        _held.Add(held);
        return new ValueTask<HeartbeatResponse?>(held.Response);
    }

    public Task<List<Held>> TakeAsync(int count) => Task.Run(() =>
    {
        var taken = new List<Held>();
        while (taken.Count < count)
        {
            Assert.True(_held.TryTake(out Held? held, TimeSpan.FromSeconds(30)), $"{taken.Count} of {count} requests arrived.");
            taken.Add(held);
        }

        return taken;
    });

    public sealed class Held
    {
        private readonly TaskCompletionSource<HeartbeatResponse?> _response = new();
        private readonly int _number;

        public Held(HeartbeatRequest request, RequestContext context, int number)
        {
            Request = request;
            Context = context;
            _number = number;
        }

        public HeartbeatRequest Request { get; }

        public RequestContext Context { get; }

        public Task<HeartbeatResponse?> Response => _response.Task;

        public void Complete() => _response.SetResult(new HeartbeatResponse { ThrottleTimeMs = _number });

        public void Fail(Exception exception) => _response.SetException(exception);
    }
}
