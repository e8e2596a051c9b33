using Compat.Brokers.Hosting;

namespace Compat.Server.Tests.Released.Behavior;

public class BehaviorRulesTests
{
    private static readonly Version FirstConflicting = new(0, 5, 0);

    private readonly BehaviorRules _rules = BehaviorFiles.ReadRules();

    [Theory]
    [InlineData("exit 0 a", ".id:Number", "exit 0 a", ".id:Number .new:String", true)]
    [InlineData("refused: exit 1", "", "exit 0 a", "", true)]
    [InlineData("exit 0 a", "", "exit 0 b", "", false)]
    [InlineData("exit 0 a", "", "refused: exit 1", "", false)]
    [InlineData("passes", "", "passes with a warning", "", true)]
    [InlineData("passes with a warning", "", "passes", "", false)]
    [InlineData("passes with a warning", "", "fails", "", false)]
    [InlineData("status 422", "", "status 200", "", false)]
    [InlineData("exit 0", ".id:Number", "exit 0", ".id:String", false)]
    public void Only_refusals_may_change_and_members_may_be_added(string before, string membersBefore, string now, string membersNow, bool isKept) =>
        Assert.Equal(isKept, BehaviorRules.Compare(new(before, membersBefore), new(now, membersNow)) is null);

    [Theory]
    [InlineData("""send {"id":2,"item":"lamp"} --registry [second message]""")]
    [InlineData("seed printable decimal bytes in the first row")]
    [InlineData("control send of seeded keys after a librdkafka write")]
    [InlineData("control absence before an expected retry")]
    [InlineData("check of a slow application that looks for a missing topic")]
    [InlineData("POST /faults as curl -d")]
    public void The_breaks_of_0_5_0_cannot_return(string name)
    {
        Assert.False(_rules.Conflicts.ContainsKey(name));
        Assert.NotEmpty(_rules.FindBreaks(name, _rules.Releases[FirstConflicting][name]));
    }

    [Fact]
    public void Every_recording_has_exactly_the_existing_cases() => Assert.All(_rules.Releases, release =>
    {
        IEnumerable<string> names = ReleasedBehaviorTests.AllCases.Where(each => each.AppliesTo(release.Key)).Select(each => each.Name);

        Assert.Equal(names.Order(StringComparer.Ordinal), release.Value.Keys.Order(StringComparer.Ordinal));
    });

    [Fact]
    public void Every_earlier_minor_release_is_recorded()
    {
        var current = Version.Parse(Broker.Version.Split('-')[0]);
        IEnumerable<Version> earlier = Enumerable.Range(0, current.Minor).Select(minor => new Version(current.Major, minor, 0));

        Assert.Empty(earlier.Where(release => release >= BehaviorRules.Overruled).Except(_rules.Releases.Keys));
    }

    [Fact]
    public void A_conflict_is_a_difference_between_two_recordings() =>
        Assert.All(_rules.Conflicts.Keys, name =>
            Assert.NotNull(BehaviorRules.Compare(_rules.Releases[BehaviorRules.Overruled][name], _rules.Releases[FirstConflicting][name])));

    [Fact]
    public void A_correction_changes_a_result_and_is_justified() => Assert.All(_rules.Corrections, correction =>
    {
        Assert.Null(Justification.FindProblem(correction.Mark, correction.Test));
        Assert.Contains(_rules.Releases, release =>
            release.Key < correction.Since && release.Value.GetValueOrDefault(correction.Case) is { } former && former.Result != correction.Result);
    });
}
