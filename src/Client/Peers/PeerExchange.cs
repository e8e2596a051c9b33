using Compat.Platform;
using Compat.Wire;

namespace Compat.Client.Peers;

/// <summary>A request to another node that waits for its response.</summary>
internal abstract class PeerExchange(ApiKey key, short requestVersion, int correlationId)
{
    /// <summary>Completes the exchange with its response, and takes ownership of the frame.</summary>
    /// <exception cref="WireFormatException">The frame is not a valid response to this request.</exception>
    public void Complete(Frame frame)
    {
        try
        {
            var reader = WireReader.ForClusterData(frame.Memory);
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

    /// <summary>Fails the exchange.</summary>
    public abstract void Fail(PeerFailure failure, string reason);

    protected abstract void Complete(ref WireReader reader, short version, IDisposable frame);

    /// <summary>A node that does not support the ApiVersions request's version responds in version 0, starting with this error (KIP-511).</summary>
    private bool IsRefusedVersion(WireReader answer) =>
        key == ApiKey.ApiVersions && (ErrorCode)answer.ReadInt16() == ErrorCode.UnsupportedVersion;

    /// <summary>A response's reference to its frame's buffer.</summary>
    private sealed class FrameLease(FrameBuffer buffer) : IDisposable
    {
        public void Dispose() => buffer.Release();
    }
}

/// <summary>An exchange with a known response type.</summary>
internal sealed class PeerExchange<TResponse>(ApiKey key, short requestVersion, int correlationId, bool continuesInline)
    : PeerExchange(key, requestVersion, correlationId)
    where TResponse : class, IWireMessage<TResponse>
{
    private readonly TaskCompletionSource<PeerResult<TResponse>> _answer =
        new(continuesInline ? TaskCreationOptions.None : TaskCreationOptions.RunContinuationsAsynchronously);

    public Task<PeerResult<TResponse>> Answer => _answer.Task;

    public override void Fail(PeerFailure failure, string reason) => _answer.TrySetResult(PeerResult<TResponse>.Failed(failure, reason));

    protected override void Complete(ref WireReader reader, short version, IDisposable frame) =>
        _answer.TrySetResult(PeerResult<TResponse>.Of(TResponse.Read(ref reader, version), version, frame));
}
