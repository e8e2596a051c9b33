using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Replication.Tests.Controller;
using Compat.Wire.Messages;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Metadata;

public sealed class AccessRulesImageTests
{
    [Fact]
    public void The_indexes_find_the_same_rules_as_a_scan()
    {
        var random = new Random(1);
        string?[] names = [null, "*", "a", "ab", "abc", "b"];
        string?[] principals = [null, "User:*", "User:x", "User:y"];
        AccessRulesImage rules = AccessRulesImage.Empty;
        for (int step = 0; step < 2_000; step++)
        {
            AccessControlEntryRecord rule = Rule(random.Next(200), names[random.Next(1, names.Length)]!);
            rule.ResourceType = (sbyte)random.Next(2, 8);
            rule.PatternType = (sbyte)random.Next(3, 5);
            rule.Principal = principals[random.Next(1, principals.Length)]!;
            rules = rules.Apply(rule).Apply(new RemoveAccessControlEntryRecord { Id = Id(random.Next(200)) });

            var filter = new AclFilter((sbyte)random.Next(9), names[random.Next(names.Length)], (sbyte)random.Next(6), principals[random.Next(principals.Length)], null, 1, 1);
            Assert.Equal(rules.ById.Values.Where(filter.Matches).Select(each => each.Id.Low).Order(), rules.Matching(filter).Select(each => each.Id.Low).Order());
        }
    }

    [Fact]
    public void The_check_for_a_duplicate_allocates_nothing_for_other_rules()
    {
        long few = BytesOfCheck(rules: 20);
        Assert.InRange(BytesOfCheck(rules: 2_000), 0, 2 * few);
    }

    [Fact]
    public void A_new_rule_does_not_copy_the_rules_of_other_users_on_its_resource()
    {
        const int Users = 20_000;
        AccessRulesImage rules = Enumerable.Range(0, Users).Select(OfUser).Aggregate(AccessRulesImage.Empty, (image, rule) => image.Apply(rule));

        long before = GC.GetAllocatedBytesForCurrentThread();
        rules = rules.Apply(OfUser(Users));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, Users * IntPtr.Size / 2);
        Assert.Single(rules.For(Wire.AclResourceType.Topic, "shared", $"User:{Users}"));

        static AccessControlEntryRecord OfUser(int number)
        {
            AccessControlEntryRecord rule = Rule(number, "shared");
            rule.Principal = $"User:{number}";
            return rule;
        }
    }

    [Fact]
    public void Only_a_change_of_a_quota_invalidates_the_quotas()
    {
        RetainedRecordsImage empty = RetainedRecordsImage.Empty;
        Assert.True(empty.Apply(Of(Rule(1, "t"))).HasSameQuotas(empty));
        Assert.False(empty.Apply(Of(new ClientQuotaRecord { Key = QuotaNames.Writing, Value = 1 })).HasSameQuotas(empty));
    }

    private static long BytesOfCheck(int rules)
    {
        ControllerTurn turn = Given.OneBroker(Enumerable.Range(0, rules).Select(index => Of(Rule(index, $"t{index}")))).Turn;
        var request = new CreateAclsRequest
        {
            Creations = [new() { ResourceType = 2, ResourceName = "t1", ResourcePatternType = 3, Principal = "User:x", Host = "*", Operation = 3, PermissionType = 3 }],
        };
        Assert.Empty(AlterAcls.Decide(turn, request).Records);
        long before = GC.GetAllocatedBytesForCurrentThread();
        _ = AlterAcls.Decide(turn, request);
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    private static AccessControlEntryRecord Rule(int id, string name) =>
        new() { Id = Id(id), ResourceType = 2, ResourceName = name, PatternType = 3, Principal = "User:x", Host = "*", Operation = 3, PermissionType = 3 };
}
