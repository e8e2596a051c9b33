using Compat.Brokers.Requests;
using Compat.Checking.Histories;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Checking.Traffic;

/// <summary>A request of the application that waits for a decision. Disposing closes its connection unless it was answered.</summary>
internal sealed class ClientRequest(HookedRequest hooked, ClientTraffic traffic, Timeline timeline) : IDisposable
{
    public IRequest Body => hooked.Body;

    public int Broker => hooked.Broker;

    public ApiKey Api => hooked.Context.ApiKey;

    public required List<WrittenBatch> Batches { get; init; }

    /// <summary>The offsets or acknowledgements that it contains.</summary>
    public required List<Commit> Offsets { get; init; }

    private IResponse? Response => hooked.Response;

    /// <summary>Lets the request take effect, without a response to the client. Returns whether it succeeded.</summary>
    public async Task<bool> ApplyAsync()
    {
        await hooked.HandleAsync();
        traffic.Fetches.OnResponse(Body, Response);
        if (Response is null)
        {
            NoteBatches("got no acknowledgement");
            return Body is ProduceRequest { Acks: 0 };
        }

        traffic.Profile.OnResponse(Api, Body, Response);
        if (Response.FindErrors() is [var error, ..])
        {
            NoteFailure(error.Code);
            return false;
        }

        NoteBatches("was accepted");
        Batches.ForEach(traffic.Sequences.OnAcknowledged);
        traffic.Commits.OnSuccess(Body, Offsets);
        traffic.Profile.OnSuccess(Body, Response);
        return true;
    }

    /// <summary>Handles the request normally.</summary>
    public async Task PassAsync()
    {
        await ApplyAsync();
        Respond();
    }

    public void Respond() => hooked.Respond(Response);

    public void Refuse(ErrorCode error)
    {
        NoteFailure(error);
        if (Body is ProduceRequest { Acks: 0 })
        {
            // Kafka has no other way to report an error to such a producer.
            Disconnect();
            return;
        }

        hooked.Respond((IResponse)Body.ErrorResponse(hooked.Context.ApiVersion, error));
    }

    public void Disconnect() => hooked.Disconnect();

    public void NoteBatches(string outcome)
    {
        foreach (WrittenBatch batch in Batches)
        {
            timeline.Add(StepKind.Output, $"A Produce with its output for {batch.Partition} {outcome}.", inputs: batch.Inputs);
        }
    }

    public void Dispose() => Disconnect();

    private void NoteFailure(ErrorCode error)
    {
        NoteBatches($"failed with {error.KafkaName()}");
        if (Offsets.Count > 0)
        {
            timeline.Add(StepKind.Fault, $"The application's {Api} failed with {error.KafkaName()}.");
        }
    }
}
