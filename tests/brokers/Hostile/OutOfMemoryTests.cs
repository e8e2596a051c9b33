using Compat.Brokers.Requests;
using Compat.Brokers.Tests.Transport;
using Compat.Brokers.Transport;
using Compat.Wire;

namespace Compat.Brokers.Tests.Hostile;

/// <summary>A request for which there is no memory ends its connection. Whatever it held goes back, and others are served.</summary>
public class OutOfMemoryTests
{
    private const int RequestBytes = 300_000;

    [Theory]
    [InlineData(Place.Decoding)]
    [InlineData(Place.Beginning)]
    [InlineData(Place.Later)]
    [InlineData(Place.Encoding)]
    public async Task Where_there_is_no_memory_one_connection_ends_and_others_are_served(Place place)
    {
        // Room for one large request at a time: one that kept it would have the next wait for ever.
        await using var server = new TestServer(TimeProvider.System, new ConnectionLimits { MaxBytesOfRequests = 1 }, new GreedyHandler());
        using TestClient other = await server.ConnectAsync();
        for (int i = 0; i < 3; i++)
        {
            using TestClient client = await server.ConnectAsync();
            await client.SendAsync(Request(place));
            await client.AssertClosedAsync();
        }

        await other.SendAsync(Request(Place.Nowhere));
        Assert.NotNull(await other.ReadFrameAsync());
    }

    private static byte[] Request(Place place)
    {
        byte[] body = new byte[RequestBytes];
        body[0] = (byte)place;
        return TestClient.Encode(ApiKey.Metadata, 0, 1, request => request.Write(body));
    }

    public enum Place : byte
    {
        Nowhere,
        Decoding,
        Beginning,
        Later,
        Encoding,
    }

    private sealed class GreedyHandler() : ApiHandler<GreedyMessage, GreedyMessage>(minVersion: 0, maxVersion: 13)
    {
        public override ValueTask<GreedyMessage?> HandleAsync(GreedyMessage request, RequestContext context)
        {
            request.MaybeFail(Place.Beginning);
            return AnswerAsync(request);
        }

        private static async ValueTask<GreedyMessage?> AnswerAsync(GreedyMessage request)
        {
            await Task.Yield();
            request.MaybeFail(Place.Later);
            return request;
        }
    }

    /// <summary>Request and answer, of which the first byte says where there is no memory.</summary>
    private sealed class GreedyMessage : IWireMessage<GreedyMessage>, IRequest, IResponse
    {
        private Place _place;

        public static ApiKey Key => ApiKey.Metadata;

        public static short LowestVersion => 0;

        public static short HighestVersion => 0;

        public static GreedyMessage Read(ref WireReader reader, short version)
        {
            var message = new GreedyMessage { _place = (Place)reader.ReadInt8() };
            message.MaybeFail(Place.Decoding);
            return message;
        }

        public void Write(ref WireWriter writer, short version)
        {
            writer.WriteInt8((sbyte)_place);
            MaybeFail(Place.Encoding);
        }

        public IResponse ErrorResponse(short version, ErrorCode error, string? message) => throw new NotSupportedException();

        public void AddNames(RequestNames names, short version) => throw new NotSupportedException();

        public void ListErrors(ref List<ResponseError>? errors)
        {
        }

        public void MaybeFail(Place place)
        {
            if (_place == place)
            {
                throw new OutOfMemoryException();
            }
        }
    }
}
