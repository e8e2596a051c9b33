using Compat.Brokers.Handlers;
using Compat.Brokers.Requests;
using Compat.Wire;

namespace Compat.Brokers.Tests.Transport;

public sealed class ApiHandlersTests
{
    [Fact]
    public void The_handlers_are_created_once_at_their_first_use()
    {
        int creations = 0;
        var handlers = new ApiHandlers(() =>
        {
            Interlocked.Increment(ref creations);
            return [new SaslAuthenticateHandler()];
        });
        Assert.Equal(0, creations);

        ApiHandler?[] found = new ApiHandler?[16];
        Parallel.For(0, found.Length, index => found[index] = handlers.Find((short)ApiKey.SaslAuthenticate));

        ApiHandler only = Assert.Single(handlers.All);
        Assert.All(found, handler => Assert.Same(only, handler));
        Assert.Equal(1, creations);
    }
}
