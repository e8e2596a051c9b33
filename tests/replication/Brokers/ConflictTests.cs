using Compat.Client.Peers;
using Compat.Replication.Brokers;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Time.Testing;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Brokers;

/// <summary>Nodes that were given the same address or id.</summary>
public sealed class ConflictTests
{
    private readonly FakeTimeProvider _time = new();
    private MetadataImage _image = MetadataImage.Empty;

    [Theory]
    [InlineData("HOST1", 9092, false, 1)]
    [InlineData("host1", 9092, true, 0)]
    [InlineData("host1", 9093, false, 0)]
    public void AddressConflicts_warns_once_of_a_running_broker_with_the_same_address(string host, ushort port, bool isFenced, int lines)
    {
        var logger = new ListLogger<AddressConflicts>();
        var conflicts = new AddressConflicts(1, Id(1001), logger);
        var other = new RegisterBrokerRecord
        {
            BrokerId = 2,
            Fenced = isFenced,
            EndPoints = [new() { Name = "PLAINTEXT", Host = host, Port = port }],
        };

        Publish(conflicts, Broker(1));
        Publish(conflicts, Of(other, 3));
        Publish(conflicts, Broker(3));

        Assert.Equal(lines, logger.Lines.Count);
    }

    [Fact]
    public async Task A_broker_with_a_duplicate_id_names_the_other_broker_once_and_in_its_start_error()
    {
        const string Expected = "node.id=1 is in use by another node at host1:9092";
        var logger = new ListLogger<BrokerLifecycle>();
        var controller = new ScriptedController { OnRegistration = () => new() { ErrorCode = ErrorCode.DuplicateBrokerRegistration } };
        var options = new BrokerLifecycleOptions { BrokerId = 1, ClusterId = "c", IncarnationId = Id(5), Endpoints = [], Directories = [] };
        await using var lifecycle = new BrokerLifecycle(options, controller, () => [], _time, logger);
        Publish(lifecycle, Broker(1));

        Task start = lifecycle.StartAsync();

        // The steps are small, because the line is logged again after ten minutes.
        await Eventually.True(() => controller.Attempts > 10, _time, TimeSpan.FromMilliseconds(100));
        _time.Advance(options.RegistrationTimeout);
        await Eventually.True(() => start.IsCompleted, _time, TimeSpan.FromMilliseconds(100));

        Assert.StartsWith(Expected, (await Assert.ThrowsAsync<BrokerRegistrationException>(() => start)).Message, StringComparison.Ordinal);
        Assert.StartsWith($"Broker 1 could not register: {Expected}", Assert.Single(logger.Lines), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("its address")]
    [InlineData("its directory")]
    [InlineData("no metadata")]
    public async Task A_broker_that_may_wait_for_its_previous_session_reports_a_duplicate_only_when_the_refusals_last(string evidence)
    {
        var logger = new ListLogger<BrokerLifecycle>();
        var controller = new ScriptedController { OnRegistration = () => new() { ErrorCode = ErrorCode.DuplicateBrokerRegistration } };
        var options = new BrokerLifecycleOptions
        {
            BrokerId = 1,
            ClusterId = "c",
            IncarnationId = Id(5),
            Endpoints = [new("PLAINTEXT", evidence == "its address" ? "host1" : "host2", 9092, 0)],
            Directories = [Id(evidence == "its directory" ? 7 : 8)],
            RegistrationTimeout = TimeSpan.FromDays(1),
        };
        await using var lifecycle = new BrokerLifecycle(options, controller, () => [], _time, logger);
        if (evidence != "no metadata")
        {
            Publish(lifecycle, Of(new RegisterBrokerRecord { BrokerId = 1, EndPoints = [new() { Name = "PLAINTEXT", Host = "host1", Port = 9092 }], LogDirs = [Id(7)] }, 3));
        }

        _ = lifecycle.StartAsync();

        await Eventually.True(() => lifecycle.IdConflict is not null);
        Assert.StartsWith("the controller still has the session of an earlier process with node.id=1", lifecycle.IdConflict, StringComparison.Ordinal);
        await Eventually.True(() => logger.Lines.Any(line => line.Contains("node.id=1 is in use by another node", StringComparison.Ordinal)), _time, TimeSpan.FromSeconds(1));
    }

    [Fact]
    public async Task A_controller_whose_registration_is_replaced_warns_and_pauses_before_it_registers_again()
    {
        var logger = new ListLogger<ControllerRegistrar>();
        var controller = new TimedController(_time);
        await using var registrar = new ControllerRegistrar(1, Id(5), [], controller, _time, logger);
        Publish(registrar, Feature("metadata.version", 33));
        Publish(registrar, Of(new RegisterControllerRecord { ControllerId = 1, IncarnationId = Id(5) }, 0));
        Publish(registrar, Of(new RegisterControllerRecord { ControllerId = 1, IncarnationId = Id(6) }, 0));

        registrar.Start();
        await Eventually.True(() => controller.FirstRequest.Task.IsCompleted, _time, TimeSpan.FromSeconds(1));

        Assert.True(await controller.FirstRequest.Task - _time.Start >= TimeSpan.FromSeconds(10));
        Assert.Contains("node.id=1", Assert.Single(logger.Lines), StringComparison.Ordinal);
    }

    private void Publish(IMetadataPublisher publisher, MetadataRecord record)
    {
        var delta = new MetadataDelta(_image);
        delta.Replay(record);
        _image = delta.Apply(_image.Provenance);
        publisher.OnMetadataUpdate(delta, _image);
        publisher.OnMetadataVisible(delta);
    }

    private sealed class TimedController(TimeProvider time) : IControllerChannel
    {
        public TaskCompletionSource<DateTimeOffset> FirstRequest { get; } = new();

        public ValueTask<PeerResult<T>> SendAsync<T>(PeerRequest<T> request, CancellationToken cancellation = default)
            where T : class, IWireMessage<T>
        {
            FirstRequest.TrySetResult(time.GetUtcNow());
            return new(PeerResult<T>.Failed(PeerFailure.Unreachable, "down"));
        }
    }
}
