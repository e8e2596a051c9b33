namespace Compat.Replication.Quorum.Core;

/// <summary>A voter's answer in an election.</summary>
internal enum Ballot
{
    Refused,
    Granted,

    /// <summary>Granted by a voter that may have lost records. It is no part of a majority.</summary>
    Doubtful,
}

/// <summary>The votes of one election, in which this node has voted for itself.</summary>
internal sealed class Election
{
    private readonly int[] _voters;
    private readonly int _majority;
    private readonly Dictionary<int, Ballot> _ballots = [];

    public Election(int[] voters, int self, Ballot own, QuorumRules rules)
    {
        _voters = voters;
        _majority = rules.Majority(voters.Length);
        Record(self, own);
    }

    /// <summary>The voters that have not answered yet.</summary>
    public IEnumerable<int> Missing => _voters.Where(voter => !_ballots.ContainsKey(voter));

    /// <summary>The voters that have granted their vote.</summary>
    public IEnumerable<int> Granting => _voters.Where(voter => _ballots.GetValueOrDefault(voter) != Ballot.Refused);

    /// <summary>True if a majority has granted, or all voters have. No log in the quorum is then better than the candidate's.</summary>
    public bool IsWon => Count(Ballot.Granted) >= _majority || (Count(Ballot.Doubtful) > 0 && Granting.Count() == _voters.Length);

    /// <summary>True if the election cannot be won any more.</summary>
    public bool IsLost => _voters.Length - Count(Ballot.Refused) - (Count(Ballot.Refused) > 0 ? Count(Ballot.Doubtful) : 0) < _majority;

    /// <summary>Notes a vote of a voter.</summary>
    public void Record(int voter, Ballot ballot)
    {
        if (_voters.Contains(voter))
        {
            _ballots[voter] = ballot;
        }
    }

    private int Count(Ballot ballot) => _ballots.Values.Count(each => each == ballot);
}
