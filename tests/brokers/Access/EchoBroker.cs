using System.Net;
using Compat.Brokers.Access;
using Compat.Brokers.Configuration;
using Compat.Brokers.Requests;
using Compat.Brokers.Security;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Brokers.Transport;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Tests.Access;

/// <summary>
/// The checks of rights of a broker, with nothing behind them: what they let through is answered as done, whatever it is. So every API can be asked, also
/// those that would end the broker.
/// </summary>
internal sealed class EchoBroker : IAsyncDisposable
{
    private const sbyte AnyOfAll = 1;
    private const sbyte Literal = 3;

    private readonly MemoryBroker _broker;
    private readonly MemoryChannelListener _listener = new(new IPEndPoint(IPAddress.Loopback, 9092));
    private readonly ConnectionServer _server;

    private EchoBroker(MemoryBroker broker, bool isController)
    {
        _broker = broker;
        MetadataImage Image() => broker.Parts.Image;
        var config = new AuthorizerConfig { SuperUsers = new HashSet<string>(), AllowsWithoutAcl = false };
        var control = new AccessControl(new Authorizer(Image, config), Image, createsTopics: true, broker.Clock, broker.Loggers.CreateLogger<AccessControl>());
        var checks = new AccessChecks(control, isController);
        Samples = new SampleMessages(broker.TopicId);
        Handlers = new ApiHandlers(broker.Handlers.All.Select(handler => checks.Guard(Echo(handler))));
        _server = new ConnectionServer(
            new ConnectionLimits(), new RequestDispatcher(Handlers, broker.Clock, broker.Parts.DeferredWork), broker.Clock, broker.Loggers.CreateLogger("connections"));
        _server.Start("PLAINTEXT", _listener);
    }

    public ApiHandlers Handlers { get; }

    public SampleMessages Samples { get; }

    public Uuid TopicId => _broker.TopicId;

    /// <summary>The last lines of its log.</summary>
    public string Log => string.Join('\n', _broker.Loggers.Lines.TakeLast(3).Select(line => line.Text));

    public static async Task<EchoBroker> StartAsync(bool isController = false) => new(await MemoryBroker.StartAsync(), isController);

    public async Task<TestClient> ConnectAsync() => new(await _listener.ConnectAsync());

    /// <summary>Replaces all rules by others, which are all for everything of their type.</summary>
    public async Task SetRulesAsync(params (AclResourceType Type, AclOperation Operation, bool Allows)[] rules)
    {
        DeleteAclsRequest.DeleteAclsFilter all = new()
        {
            ResourceTypeFilter = AnyOfAll,
            ResourceNameFilter = null,
            PatternTypeFilter = AnyOfAll,
            PrincipalFilter = null,
            HostFilter = null,
            Operation = AnyOfAll,
            PermissionType = AnyOfAll,
        };
        await _broker.Parts.Controller.HandleAsync(new DeleteAclsRequest { Filters = [all] });
        CreateAclsResponse response = await _broker.Parts.Controller.HandleAsync(new CreateAclsRequest
        {
            Creations = [.. rules.Select(rule => new CreateAclsRequest.AclCreation
            {
                ResourceType = (sbyte)rule.Type,
                ResourceName = rule.Type == AclResourceType.Cluster ? "kafka-cluster" : "*",
                ResourcePatternType = Literal,
                Principal = "User:ANONYMOUS",
                Host = "*",
                Operation = (sbyte)rule.Operation,
                PermissionType = (sbyte)(rule.Allows ? 3 : 2),
            })],
        });
        Assert.All(response.Results, result => Assert.Equal(ErrorCode.None, result.ErrorCode));
    }

    /// <summary>Adds a rule for one topic.</summary>
    public Task AllowTopicAsync(string name, AclOperation operation) => DenialTests.AllowAsync(_broker, AclResourceType.Topic, name, operation);

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        await _broker.DisposeAsync();
    }

    private ApiHandler Echo(ApiHandler handler)
    {
        Type request = typeof(IRequest).Assembly.GetType($"Compat.Wire.Messages.{handler.Key}Request", throwOnError: true)!;
        Type response = typeof(IRequest).Assembly.GetType($"Compat.Wire.Messages.{handler.Key}Response", throwOnError: true)!;
        return (ApiHandler)Activator.CreateInstance(typeof(EchoHandler<,>).MakeGenericType(request, response), handler.MinVersion, handler.MaxVersion, Samples)!;
    }

    private sealed class EchoHandler<TRequest, TResponse>(short minVersion, short maxVersion, SampleMessages samples) : ApiHandler<TRequest, TResponse>(minVersion, maxVersion)
        where TRequest : class, IWireMessage<TRequest>, IRequest
        where TResponse : class, IWireMessage<TResponse>, IResponse
    {
        public override ValueTask<TResponse?> HandleAsync(TRequest request, RequestContext context) => new((TResponse)samples.Make(typeof(TResponse), context.ApiVersion));
    }
}
