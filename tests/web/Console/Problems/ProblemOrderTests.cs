using Compat.Web.Console.Problems;

namespace Compat.Web.Tests.Console.Problems;

public class ProblemOrderTests
{
    [Fact]
    public void Effects_follow_their_cause_and_raise_its_severity()
    {
        string order = Arrange(
            Named("hint") with { Severity = Severity.Hint },
            Named("other"),
            Named("group") with { Cause = "topics/b", Severity = Severity.Outage },
            Named("partitions") with { Cause = "broker", Aliases = ["topics/a", "topics/b"] },
            Named("broker"));
        Assert.Equal("broker() partitions(broker) group(partitions) other() hint()", order);
    }

    [Fact]
    public void A_problem_with_an_absent_or_circular_cause_is_still_listed()
    {
        string order = Arrange(Named("a") with { Cause = "b" }, Named("b") with { Cause = "a" }, Named("c") with { Cause = "absent" });
        Assert.Equal("b() a(b) c()", order);
    }

    private static Problem Named(string id) => new(id, "", "") { Id = id };

    private static string Arrange(params Problem[] problems) =>
        string.Join(' ', ProblemOrder.Arrange(problems).Select(problem => $"{problem.Id}({problem.Cause})"));
}
