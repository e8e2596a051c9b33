using System.Collections.Concurrent;
using System.Net;
using Compat.Checking.Histories;
using Compat.Checking.Inputs;
using Compat.Checking.Traffic;

namespace Compat.Checking.Observing;

/// <summary>The application's requests to <c>{http}</c>. They pass the same gate as those to a broker. It is thread-safe.</summary>
internal sealed class HttpOutputs(InputIds ids, RequestGate gate, Timeline timeline) : IOutputs
{
    private readonly ConcurrentQueue<Sighting> _sightings = new();

    /// <summary>The status for a request; null closes its connection.</summary>
    public async Task<int?> DecideAsync(string text)
    {
        using var call = new Call([.. ids.FindIn(text)], BodyOf(text), _sightings, timeline);
        await gate.RouteAsync(call);
        return (int?)await call.Status;
    }

    public Task<string?> ReadAsync(bool isThorough)
    {
        OutputReader.RequireRoom(_sightings.Count);
        return Task.FromResult<string?>(null);
    }

    // A spread reads the count first, and the queue may grow after that.
    public History AddTo(History history) => history with { Sightings = [.. history.Sightings, .. _sightings.ToArray()] };

    // An empty line ends the target and the headers.
    private static string BodyOf(string text) => text.Split("\n\n", 2)[^1];

    private sealed class Call(List<int> inputs, string body, ConcurrentQueue<Sighting> sightings, Timeline timeline) : HeldRequest(timeline)
    {
        private readonly TaskCompletionSource<HttpStatusCode?> _status = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<HttpStatusCode?> Status => _status.Task;

        public override string Name => "HTTP request";

        public override IEnumerable<Write> Writes => inputs.Count == 0 ? [] : [new(History.Http, inputs, "An HTTP request with its id")];

        public override Task<bool> ApplyAsync()
        {
            if (sightings.Count <= OutputReader.MaxSightings)
            {
                long position = sightings.Count;
                var answer = Answer.Of(body, inputs.Count, sightings.Count);
                inputs.ForEach(input => sightings.Enqueue(new Sighting(input, History.Http, 0, position, Timeline.Now) { Answer = answer }));
            }

            NoteWrites("was accepted");
            return Task.FromResult(true);
        }

        public override void Respond() => _status.TrySetResult(HttpStatusCode.OK);

        public override Task RefuseAsync(string place, Refusal refusal)
        {
            NoteWrites($"got status {HttpStatusCode.ServiceUnavailable:D}");
            _status.TrySetResult(HttpStatusCode.ServiceUnavailable);
            return Task.CompletedTask;
        }

        public override void Disconnect() => _status.TrySetResult(null);
    }
}
