using Compat.Brokers.Hosting;
using Compat.Client.Peers;
using Compat.Simulation.Choosing;
using Compat.Simulation.Clients;
using Compat.Simulation.Invariants;
using Compat.Simulation.Nodes;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Simulation.Voters;

/// <summary>An operator who removes and adds voters of a quorum with kraft.version 1, and often removes its leader.</summary>
internal sealed class VoterChanges : IPart
{
    private const string Upgraded = "upgraded";
    private const string Founded = "founded";
    private const string AutoJoin = "auto-join";
    private const ushort ControllerPort = 9093;
    private const int TimeoutMs = 3_000;

    // The quorum is upgraded from controller.quorum.voters, or its first node founds it alone.
    private static readonly Choice Dynamic = new("voters", 25, Upgraded, Founded, AutoJoin);

    // A controller asks to join every 4 to 6 s, and the leader makes one change at a time.
    private static readonly TimeSpan WholePatience = TimeSpan.FromSeconds(30);

    // A broker that needs longer may have forwarded the request twice.
    private static readonly TimeSpan OneAttempt = TimeSpan.FromSeconds(1);

    private readonly SimulationContext _context;
    private readonly AcknowledgedVotersStay _acknowledged = new();

    // The voters that were asked to leave, and have not been added since.
    private readonly HashSet<VoterKey> _dismissed = [];
    private readonly ClusterClient _client;
    private readonly string? _kind;
    private Task _change = Task.CompletedTask;

    public VoterChanges(SimulationContext context)
    {
        _context = context;
        _client = new ClusterClient(context, context.NextClient(), "voters");
        _kind = context.Choices.Pick(Dynamic);
        if (_kind != Upgraded)
        {
            ConfigureFounding();
        }
    }

    public IEnumerable<Invariant> Invariants => [_acknowledged];

    /// <summary>Whether the operator makes no random changes.</summary>
    public bool IsResting { get; set; }

    /// <summary>A broker refuses to start if a majority of its controller.quorum.voters are no voters.</summary>
    private int FewestVoters => _kind == Upgraded ? (_context.Plan.Brokers / 2) + 1 : 1;

    /// <summary>The broker that knows the latest metadata; null if none is ready.</summary>
    private BrokerParts? Informed => _context.Brokers.Select(broker => broker.Ready?.Parts).OfType<BrokerParts>().MaxBy(parts => parts.Quorum.HighWatermark);

    public static bool IsChosen(Plan plan) => plan.Brokers >= 3 && plan.Choices.Has(Dynamic);

    public async Task RunAsync()
    {
        while (!_context.IsEnding)
        {
            if (!IsResting)
            {
                _change = ChangeAsync();
                await _change;
            }

            await _client.PauseAsync(50, 3_000 / _context.Plan.Haste);
        }
    }

    public Task CheckAsync(Driver driver) => MakeWholeAsync(driver);

    /// <summary>Makes exactly the present brokers voters, each with its present disk. The operator must rest.</summary>
    public async Task MakeWholeAsync(Driver driver)
    {
        await driver.CompleteAsync(MendAsync(), WholePatience, () => $"the quorum was whole: {DescribeVoters()}");
        driver.CheckInvariants();
    }

    /// <summary>A node that starts with a new metadata disk replaces its former entry, unless its settings turn auto-join off.</summary>
    public void BeforeStartWithNewDisk(int nodeId)
    {
        if (_kind == Upgraded)
        {
            _acknowledged.ForgetAdditionOf(nodeId);
        }
    }

    private void ConfigureFounding()
    {
        string servers = string.Join(',', _context.Brokers.Select(broker => $"{broker.Address}:{ControllerPort}"));
        string[] founding = ["controller.quorum.voters=", $"controller.quorum.auto.join.enable={(_kind == AutoJoin ? "true" : "false")}"];
        string[] joining = [.. founding, $"controller.quorum.bootstrap.servers={servers}"];
        foreach (SimulatedBroker broker in _context.Brokers)
        {
            broker.MoreSettings = () => joining;
        }

        // The founder's later processes must look for the others, or one with a new disk would found a second quorum.
        SimulatedBroker founder = _context.Brokers[0];
        founder.MoreSettings = () => founder.Starts == 1 ? founding : joining;
    }

    private async Task ChangeAsync()
    {
        if (Informed is not { } informed)
        {
            return;
        }

        if (informed.Quorum.KRaftVersion == 0)
        {
            await UpgradeAsync();
            return;
        }

        VoterKey[] voters = VoterKey.KnownTo(informed);
        VoterKey[] observers = [.. Present().Except(voters)];
        if (observers is not [] && _kind != AutoJoin && _client.Random.Next(3) > 0)
        {
            await AddAsync(observers[_client.Random.Next(observers.Length)]);
            return;
        }

        // A removal may still be under way, or be unknown to every ready broker.
        VoterKey[] staying = [.. voters.Where(voter => _kind != Upgraded || !(_dismissed.Contains(voter) || _acknowledged.MayBeRemoved(voter)))];
        VoterKey[] leaders = Array.FindAll(voters, voter => voter.Id == informed.Quorum.Leader.LeaderId);
        VoterKey[] candidates = leaders is not [] && _client.Random.Next(3) == 0 ? leaders : voters;
        VoterKey removed = candidates[_client.Random.Next(candidates.Length)];
        if (staying.Count(voter => voter != removed) >= FewestVoters && await RemoveAsync(removed) && leaders.Contains(removed))
        {
            Reach.Mark("model: the leader of the quorum was removed");
        }
    }

    private async Task MendAsync()
    {
        await _change;
        while (!IsWhole())
        {
            await MendOneAsync();
            await _client.PauseAsync(50, 200);
        }
    }

    private Task MendOneAsync()
    {
        if (Informed is not { } informed || _context.Brokers.Any(broker => broker.Ready is null))
        {
            return Task.CompletedTask;
        }

        if (informed.Quorum.KRaftVersion == 0)
        {
            return UpgradeAsync();
        }

        // With auto-join, only the voter of a lost broker needs the operator.
        VoterKey[] voters = VoterKey.KnownTo(informed);
        if (voters.Except(Present()).FirstOrDefault(voter => _kind != AutoJoin || _context.Brokers.All(broker => broker.Id != voter.Id)) is { } gone)
        {
            return RemoveAsync(gone);
        }

        return _kind != AutoJoin && Present().Except(voters).FirstOrDefault() is { } missing ? AddAsync(missing) : Task.CompletedTask;
    }

    /// <summary>Whether all brokers know the right voters, and have committed them.</summary>
    private bool IsWhole() => _context.Brokers.All(broker =>
        broker.Ready?.Parts is { } parts && parts.Quorum.HighWatermark == parts.Quorum.Standing.LogEndOffset && Present().ToHashSet().SetEquals(VoterKey.KnownTo(parts)));

    private IEnumerable<VoterKey> Present() => _context.Brokers.Select(broker => broker.Ready?.Parts).OfType<BrokerParts>().Select(VoterKey.Of);

    private string DescribeVoters() => string.Join("; ", _context.Brokers.Select(broker =>
        broker.Ready?.Parts is { } parts ? $"{VoterKey.Of(parts)} knows {string.Join(' ', VoterKey.KnownTo(parts).AsEnumerable())}" : $"node {broker.Id} is not ready"));

    private async Task UpgradeAsync()
    {
        var request = new UpdateFeaturesRequest { TimeoutMs = TimeoutMs, FeatureUpdates = [new() { Feature = "kraft.version", MaxVersionLevel = 1 }] };
        using PeerResult<UpdateFeaturesResponse> answer = await _client.AskAnyAsync(ClusterClient.Request(request));
    }

    private Task<bool> AddAsync(VoterKey voter)
    {
        var request = new AddRaftVoterRequest
        {
            ClusterId = null,
            TimeoutMs = TimeoutMs,
            VoterId = voter.Id,
            VoterDirectoryId = voter.Directory,
            Listeners = [new() { Name = "CONTROLLER", Host = $"{SimulatedBroker.AddressOf(voter.Id)}", Port = ControllerPort }],
            AckWhenCommitted = true,
        };
        return SendAsync(voter, isAdded: true, request, response => response.ErrorCode);
    }

    private Task<bool> RemoveAsync(VoterKey voter) =>
        SendAsync(voter, isAdded: false, new RemoveRaftVoterRequest { ClusterId = null, VoterId = voter.Id, VoterDirectoryId = voter.Directory }, response => response.ErrorCode);

    private async Task<bool> SendAsync<TResponse>(VoterKey voter, bool isAdded, IRequest<TResponse> request, Func<TResponse, ErrorCode> errorOf)
        where TResponse : class, IWireMessage<TResponse>
    {
        _acknowledged.Forget(voter);
        if (!isAdded)
        {
            _dismissed.Add(voter);
        }

        TimeSpan since = _context.Timeline.Elapsed;
        using PeerResult<TResponse> answer = await _client.AskAnyAsync(ClusterClient.Request(request));
        ErrorCode error = answer.IsAnswered ? errorOf(answer.Response) : ErrorCode.NetworkException;
        _context.Story.Tell("voters", $"{(isAdded ? "adding" : "removing")} {voter}: {error}");
        if (!answer.IsAnswered || _context.Timeline.Elapsed - since > OneAttempt)
        {
            _acknowledged.MayStillArrive(voter, isAdded);
        }

        if (error != ErrorCode.None)
        {
            return false;
        }

        if (isAdded)
        {
            _dismissed.Remove(voter);
        }

        Reach.Mark(isAdded ? "model: a voter was added" : "model: a voter was removed");

        // With auto-join, a removed voter comes back by itself.
        if (_kind != AutoJoin)
        {
            _acknowledged.Expect(voter, isAdded);
        }

        return true;
    }
}
