namespace Compat.Replication.Quorum.Core;

/// <summary>The votes of one election, in which this node has voted for itself.</summary>
internal sealed class Election(int[] voters, int self, QuorumRules rules)
{
    private readonly HashSet<int> _granting = [.. voters.Where(voter => voter == self)];
    private readonly HashSet<int> _refusing = [];

    /// <summary>The voters that have not answered yet.</summary>
    public IEnumerable<int> Missing => voters.Where(voter => !_granting.Contains(voter) && !_refusing.Contains(voter));

    /// <summary>The voters that have granted their vote.</summary>
    public IEnumerable<int> Granting => voters.Where(_granting.Contains);

    /// <summary>True if a majority has granted.</summary>
    public bool IsWon => _granting.Count >= Majority;

    /// <summary>True if a majority cannot be reached any more.</summary>
    public bool IsLost => voters.Length - _refusing.Count < Majority;

    private int Majority => rules.Majority(voters.Length);

    /// <summary>Notes a vote of a voter.</summary>
    public void Record(int voter, bool isGranted)
    {
        if (voters.Contains(voter))
        {
            (isGranted ? _refusing : _granting).Remove(voter);
            (isGranted ? _granting : _refusing).Add(voter);
        }
    }
}
