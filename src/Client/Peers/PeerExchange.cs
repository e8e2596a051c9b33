using Compat.Platform;
using Compat.Wire;

namespace Compat.Client.Peers;

/// <summary>A request that was sent to another node and waits for its answer.</summary>
internal abstract class PeerExchange(ApiKey key, short requestVersion, int correlationId)
{
    /// <summary>Ends the exchange with the answer; takes over the frame.</summary>
    /// <exception cref="WireFormatException">The frame is not the answer.</exception>
    public void Complete(Frame frame)
    {
        try
        {
            var reader = new WireReader(frame.Memory);
            ResponseHeader header = ResponseHeader.Read(ref reader, key, requestVersion);
            if (header.CorrelationId != correlationId)
            {
                throw new WireFormatException($"request {correlationId} ({key}) was answered with {header.CorrelationId}");
            }

            Complete(ref reader, IsRefusedVersion(reader) ? (short)0 : requestVersion, new FrameLease(frame.Buffer));
        }
        catch (WireFormatException e)
        {
            frame.Buffer.Release();
            Fail(PeerFailure.Malformed, e.Message);
            throw;
        }
    }

    /// <summary>Ends the exchange without an answer.</summary>
    public abstract void Fail(PeerFailure failure, string reason);

    protected abstract void Complete(ref WireReader reader, short version, IDisposable frame);

    /// <summary>A node that does not know the version of an ApiVersions request answers in version 0, and begins with this error (KIP-511).</summary>
    private bool IsRefusedVersion(WireReader answer) =>
        key == ApiKey.ApiVersions && (ErrorCode)answer.ReadInt16() == ErrorCode.UnsupportedVersion;

    /// <summary>The reference to a frame's buffer that an answer has.</summary>
    private sealed class FrameLease(FrameBuffer buffer) : IDisposable
    {
        public void Dispose() => buffer.Release();
    }
}

/// <summary>A request whose answer is known.</summary>
internal sealed class PeerExchange<TResponse>(ApiKey key, short requestVersion, int correlationId, bool continuesInline)
    : PeerExchange(key, requestVersion, correlationId)
    where TResponse : class, IWireMessage<TResponse>
{
    private readonly TaskCompletionSource<PeerAnswer<TResponse>> _answer =
        new(continuesInline ? TaskCreationOptions.None : TaskCreationOptions.RunContinuationsAsynchronously);

    public Task<PeerAnswer<TResponse>> Answer => _answer.Task;

    public override void Fail(PeerFailure failure, string reason) => _answer.TrySetResult(PeerAnswer<TResponse>.Failed(failure, reason));

    protected override void Complete(ref WireReader reader, short version, IDisposable frame) =>
        _answer.TrySetResult(PeerAnswer<TResponse>.Of(TResponse.Read(ref reader, version), version, frame));
}
