using Compat.Brokers.Configuration;
using Compat.Brokers.Handlers;
using Compat.Brokers.Hosting;
using Compat.Brokers.Requests;
using Compat.Brokers.Tests.Configuration;
using Compat.Brokers.Transport;
using Compat.Client.Peers;
using Compat.Platform.Network;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Controller;

/// <summary>A broker whose controller is another node sends it what clients ask for, in envelopes.</summary>
public class ForwardingTests
{
    [Theory]
    [InlineData(2)]
    [InlineData(5)]
    [InlineData(7)]
    public async Task A_request_is_carried_out_by_the_active_controller_and_answered_in_its_version(short version)
    {
        await using ControllerFixture fixture = await ControllerFixture.StartAsync();
        await using Broker2 broker = new(fixture, fixture.Node.Broker.ControllerListeners[0].Port);
        CreateTopicsResponse? response = await broker.CreateTopics.HandleAsync(
            new() { Topics = [new() { Name = "t", NumPartitions = 3, ReplicationFactor = 1 }] }, TestMetadata.Request(ApiKey.CreateTopics, version));
        Assert.Equal(("t", ErrorCode.None), (response!.Topics[0].Name, response.Topics[0].ErrorCode));
        Assert.Equal(version >= 5 ? 3 : -1, response.Topics[0].NumPartitions);
        Assert.Equal(version >= 7, response.Topics[0].TopicId != Uuid.Zero);
        Assert.Equal(3, fixture.Image.Topics.PartitionCount);
    }

    [Fact]
    public async Task A_removed_version_is_advertised_and_served_although_the_controller_refuses_it()
    {
        await using ControllerFixture fixture = await ControllerFixture.StartAsync("legacy.requests.enable=false");
        await using Broker2 broker = new(fixture, fixture.Node.Broker.ControllerListeners[0].Port);
        Assert.Equal(ErrorCode.UnsupportedVersion, (await AskAsync(fixture, Envelope(ApiKey.CreateTopics, 0, OneTopic()))).ErrorCode);

        CreateTopicsResponse? response = await broker.CreateTopics.HandleAsync(OneTopic(), TestMetadata.Request(ApiKey.CreateTopics, 0));

        Assert.Equal((ErrorCode.None, 1), (response!.Topics[0].ErrorCode, fixture.Image.Topics.Count));
        Assert.Equal(0, broker.CreateTopics.Advertised!.Value.Min);
    }

    [Fact]
    public async Task The_controller_says_how_long_a_client_waits_that_is_over_its_quota_and_the_broker_takes_nothing_of_it_meanwhile()
    {
        await using ControllerFixture fixture = await ControllerFixture.StartAsync();
        await fixture.Node.Broker.Parts.Controller.HandleAsync(new AlterClientQuotasRequest
        {
            Entries = [new() { Entity = [new() { EntityType = "user", EntityName = "ANONYMOUS" }], Ops = [new() { Key = "controller_mutation_rate", Value = 1 }] }],
        });
        await using Broker2 broker = new(fixture, fixture.Node.Broker.ControllerListeners[0].Port);
        var client = new MutedClient();
        Task<CreateTopicsResponse?> CreateAsync(string name) => broker.CreateTopics.HandleAsync(
            new() { Topics = [new() { Name = name, NumPartitions = 1000, ReplicationFactor = 1 }] },
            new RequestContext(TestMetadata.Request(ApiKey.CreateTopics, 7).Connection, ApiKey.CreateTopics, 7, 1, "client", client)).AsTask();

        Assert.Equal(ErrorCode.None, (await CreateAsync("first"))!.Topics[0].ErrorCode);
        Assert.Equal(TimeSpan.Zero, client.Muted);
        CreateTopicsResponse refused = (await CreateAsync("second"))!;

        Assert.Equal(ErrorCode.ThrottlingQuotaExceeded, refused.Topics[0].ErrorCode);
        Assert.InRange(refused.ThrottleTimeMs, 900_000, 989_000);
        Assert.Equal(refused.ThrottleTimeMs, client.Muted.TotalMilliseconds);

        // A broker that needs a topic of its own is the same user here.
        CreateTopicsResponse ofBroker = await fixture.Controller.AskAsync<CreateTopicsRequest, CreateTopicsResponse>(OneTopic(), 7);
        Assert.Equal((ErrorCode.None, 0), (ofBroker.Topics[0].ErrorCode, ofBroker.ThrottleTimeMs));
    }

    [Fact]
    public async Task Without_a_controller_the_client_is_told_to_try_again()
    {
        await using ControllerFixture fixture = await ControllerFixture.StartAsync();
        await using Broker2 broker = new(fixture, port: null);
        CreateTopicsResponse? response = await broker.CreateTopics.HandleAsync(
            OneTopic(), TestMetadata.Request(ApiKey.CreateTopics, 7));
        Assert.Equal(ErrorCode.NotController, response!.Topics[0].ErrorCode);
        Assert.Equal(0, fixture.Image.Topics.Count);
    }

    [Fact]
    public async Task An_envelope_has_the_answer_to_the_request_in_it_with_the_number_of_the_client()
    {
        await using ControllerFixture fixture = await ControllerFixture.StartAsync();
        EnvelopeResponse response = await AskAsync(fixture, Envelope(ApiKey.UnregisterBroker, 0, new UnregisterBrokerRequest { BrokerId = 8 }));
        Assert.Equal(ErrorCode.None, response.ErrorCode);
        var reader = new WireReader(response.ResponseData!.Value);
        Assert.Equal(77, ResponseHeader.Read(ref reader, ApiKey.UnregisterBroker, 0).CorrelationId);
        Assert.Equal(ErrorCode.BrokerIdNotRegistered, UnregisterBrokerResponse.Read(ref reader, 0).ErrorCode);
        Assert.True(reader.IsAtEnd);
    }

    [Fact]
    public async Task A_client_that_has_begun_a_move_is_told_of_it_by_who_has_decided_it()
    {
        await using ControllerFixture fixture = await ControllerFixture.StartAsync();
        EnvelopeResponse response = await AskAsync(fixture, Envelope(ApiKey.ListPartitionReassignments, 0, new ListPartitionReassignmentsRequest()));
        Assert.Equal(ErrorCode.None, response.ErrorCode);
        var reader = new WireReader(response.ResponseData!.Value);
        ResponseHeader.Read(ref reader, ApiKey.ListPartitionReassignments, 0);
        Assert.Equal(ErrorCode.None, ListPartitionReassignmentsResponse.Read(ref reader, 0).ErrorCode);
    }

    [Fact]
    public async Task An_invalid_Envelope_fails_with_its_own_error_code()
    {
        await using ControllerFixture fixture = await ControllerFixture.StartAsync();
        EnvelopeRequest good = Envelope(ApiKey.UnregisterBroker, 0, new UnregisterBrokerRequest { BrokerId = 8 });
        Assert.Equal(ErrorCode.InvalidRequest, (await AskAsync(fixture, With(good, address: new byte[5]))).ErrorCode);
        Assert.Equal(ErrorCode.PrincipalDeserializationFailure, (await AskAsync(fixture, With(good, principal: new byte[] { 0, 0, 9 }))).ErrorCode);
        Assert.Equal(ErrorCode.UnsupportedVersion, (await AskAsync(fixture, With(good, data: new byte[] { 0 }))).ErrorCode);
        Assert.Equal(ErrorCode.UnsupportedVersion, (await AskAsync(fixture, With(good, data: good.RequestData[..^3]))).ErrorCode);
        Assert.Equal(ErrorCode.InvalidRequest, (await AskAsync(fixture, Envelope(ApiKey.ApiVersions, 3, new ApiVersionsRequest()))).ErrorCode);
    }

    [Fact]
    public async Task A_controller_that_loses_its_office_meanwhile_says_so_on_the_envelope()
    {
        await using ControllerFixture fixture = await ControllerFixture.StartAsync();
        QuorumController controller = fixture.Node.Broker.Parts.Controller;
        var handlers = new ApiHandlers([new LosesOffice(new ControllerApis(controller, fixture.Node.Broker.Parts.Quotas).Decided(CreateTopicsRequest.UpToV7, 6), times: 1)]);
        var envelopes = new EnvelopeHandler(controller, () => handlers);
        EnvelopeRequest request = Envelope(ApiKey.CreateTopics, 7, OneTopic());
        Assert.Equal(ErrorCode.NotController, (await envelopes.HandleAsync(request, TestMetadata.Request(ApiKey.Envelope, 0)))!.ErrorCode);
        Assert.Equal(ErrorCode.None, (await envelopes.HandleAsync(request, TestMetadata.Request(ApiKey.Envelope, 0)))!.ErrorCode);
    }

    [Fact]
    public async Task A_client_does_not_notice_that_the_controller_of_its_broker_lost_its_office_and_got_it_back()
    {
        await using ControllerFixture fixture = await ControllerFixture.StartAsync();
        await using Broker2 broker = new(fixture, port: null);
        QuorumController controller = fixture.Node.Broker.Parts.Controller;
        var forwarder = new Forwarder(controller, broker.Channel, fixture.Node.Broker.Parts.Loader, TimeSpan.FromSeconds(30), SteadyClock.Shared);
        CreateTopicsResponse? response = await forwarder.CarryOutAsync(
            OneTopic(), TestMetadata.Request(ApiKey.CreateTopics, 7), new LosesOffice(new ControllerApis(controller, fixture.Node.Broker.Parts.Quotas).Decided(CreateTopicsRequest.UpToV7, 6), times: 2));
        Assert.Equal(ErrorCode.None, response!.Topics[0].ErrorCode);
        Assert.Equal(1, fixture.Image.Topics.Count);
    }

    /// <summary>The broker that the client is connected to may be any.</summary>
    [Theory]
    [InlineData(false, ErrorCode.DelegationTokenAuthDisabled)]
    [InlineData(true, ErrorCode.DelegationTokenRequestNotAllowed)]
    public async Task The_controller_knows_who_has_come_by_a_delegation_token(bool isByToken, ErrorCode expected)
    {
        await using ControllerFixture fixture = await ControllerFixture.StartAsync();
        EnvelopeRequest request = Envelope(ApiKey.RenewDelegationToken, 2, new RenewDelegationTokenRequest { Hmac = new byte[] { 1 } });
        EnvelopeResponse envelope = await AskAsync(fixture, With(request, principal: ForwardedPrincipal.Write(new Principal("User", "alice"), isByToken)));
        var reader = new WireReader(envelope.ResponseData!.Value);
        ResponseHeader.Read(ref reader, ApiKey.RenewDelegationToken, 2);
        Assert.Equal(expected, RenewDelegationTokenResponse.Read(ref reader, 2).ErrorCode);
    }

    private static CreateTopicsRequest OneTopic() => new() { Topics = [new() { Name = "t", NumPartitions = 1, ReplicationFactor = 1 }] };

    private static Task<EnvelopeResponse> AskAsync(ControllerFixture fixture, EnvelopeRequest request) =>
        fixture.Controller.AskAsync<EnvelopeRequest, EnvelopeResponse>(request, 0);

    private static EnvelopeRequest With(
        EnvelopeRequest request, ReadOnlyMemory<byte>? data = null, ReadOnlyMemory<byte>? principal = null, ReadOnlyMemory<byte>? address = null) => new()
        {
            RequestData = data ?? request.RequestData,
            RequestPrincipal = principal ?? request.RequestPrincipal,
            ClientHostAddress = address ?? request.ClientHostAddress,
        };

    private static EnvelopeRequest Envelope(ApiKey key, short version, IWireMessage request) => new()
    {
        RequestData = RequestFrame.Encode(new RequestHeader(key, version, 77, "client"), request).AsMemory(sizeof(int)),
        RequestPrincipal = ForwardedPrincipal.Write(Principal.Anonymous, isByToken: false),
        ClientHostAddress = new byte[] { 127, 0, 0, 1 },
    };

    /// <summary>Notes for how long nothing is taken of its connection.</summary>
    private sealed class MutedClient : IRequestOwner
    {
        public TimeSpan Muted { get; private set; }

        public CancellationToken Closed => CancellationToken.None;

        public void Complete(PendingRequest request)
        {
        }

        public void Fail(PendingRequest request, Exception exception)
        {
        }

        public void Close(string reason)
        {
        }

        public void Mute(TimeSpan time) => Muted = time;
    }

    /// <summary>What a controller answers that has lost its office, so many times.</summary>
    private sealed class LosesOffice(ApiHandler<CreateTopicsRequest, CreateTopicsResponse> next, int times) : ApiHandler<CreateTopicsRequest, CreateTopicsResponse>(CreateTopicsRequest.UpToV7)
    {
        private int _left = times;

        public override ValueTask<CreateTopicsResponse?> HandleAsync(CreateTopicsRequest request, RequestContext context) => _left-- > 0
            ? new ValueTask<CreateTopicsResponse?>(new CreateTopicsResponse { Topics = [new() { Name = "t", ErrorCode = ErrorCode.NotController }] })
            : next.HandleAsync(request, context);
    }

    /// <summary>The forwarding side of a node whose controller is never the active one.</summary>
    private sealed class Broker2 : IAsyncDisposable
    {
        private readonly QuorumController _inactive;
        private readonly SocketChannelDialer _dialer = new(new SocketOptions(-1, -1, 10));

        public Broker2(ControllerFixture fixture, int? port)
        {
            BrokerParts parts = fixture.Node.Broker.Parts;
            _inactive = new QuorumController(
                new ControllerOptions { NodeId = 2, ClusterId = parts.ClusterId }, parts.Quorum, parts.Loader, new ConfigValidator(parts.Config), SteadyClock.Shared, new Random(1));
            var peers = new PeerNetwork(_dialer, new PeerOptions { ClientId = "2", SoftwareVersion = "1.0" }, SteadyClock.Shared);
            Channel = new ControllerChannel(
                _inactive,
                () => new LeaderAndEpoch(1, 1),
                _ => port is { } known ? new BrokerEndpoint("CONTROLLER", "127.0.0.1", known, 0) : null,
                peers);
            TimeSpan patience = port is null ? TimeSpan.FromMilliseconds(1) : TimeSpan.FromSeconds(30);
            CreateTopics = new ForwardingHandler<CreateTopicsRequest, CreateTopicsResponse>(
                new ControllerApis(_inactive, parts.Quotas).Decided(CreateTopicsRequest.UpToV7, 6),
                new Forwarder(_inactive, Channel, parts.Loader, patience, SteadyClock.Shared) { ServedByController = Channel.Served });
        }

        public ControllerChannel Channel { get; }

        public ApiHandler<CreateTopicsRequest, CreateTopicsResponse> CreateTopics { get; }

        public async ValueTask DisposeAsync()
        {
            await Channel.DisposeAsync();
            _dialer.Dispose();
            _inactive.Dispose();
        }
    }
}
