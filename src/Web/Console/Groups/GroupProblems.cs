using Compat.Replication.Metadata;
using Compat.Web.Console.Api;
using Compat.Web.Console.Problems;
using Compat.Wire;

namespace Compat.Web.Console.Groups;

/// <summary>What is wrong with groups, for the overview: at most one problem of each group.</summary>
internal sealed class GroupProblems(GroupIndexReader groupIndex)
{
    /// <summary>Of more active groups, those that look wrong in the index come first.</summary>
    private const int MaxExamined = 200;

    public async Task<List<Problem>> FindAsync(ConsoleCall call)
    {
        GroupIndex index = await groupIndex.ReadAsync(call);
        List<GroupEntry> groups = index.Groups
            .Where(group => group.Report.Members.Count > 0 || group.Report.Departures.Count > 0 || group.IsGrowing)
            .Where(group => call.Caller.MayGroup(AclOperation.Describe, group.Report.Id))
            .ToList();
        if (groups.Count > MaxExamined)
        {
            groups = [.. groups.OrderByDescending(group => GroupDiagnosis.Suspicion(group, index.ReadMs)).Take(MaxExamined)];
        }

        MemberActivities activities = await MemberActivities.ReadAsync(call, groups.ConvertAll(group => group.Report));
        TopicsImage topics = call.Image.Topics;
        return [.. groups.Select(Examine).OfType<Problem>().OrderBy(problem => (int)problem.Severity).Take(Problem.Limit)];

        Problem? Examine(GroupEntry entry)
        {
            // The index may be seconds old. Measured from now, every member would seem silent.
            var group = new GroupDetail(entry.Report, topics, MaySee, member => activities.Of(entry.Report, member), index.ReadMs);
            var findings = GroupFindings.For(call.Caller, new GroupEvidence(group, index.Backlogs, activities));
            return new GroupDiagnosis(entry, findings, topics).FindProblem();
        }

        bool MaySee(string topic) => call.Caller.MayTopic(AclOperation.Describe, topic);
    }
}
