using Compat.Brokers.Security;

namespace Compat.Security.Tests;

/// <summary>Principal mapping rules give the users that they give with Java's regular expressions.</summary>
public class PrincipalRulesTests
{
    [Theory]
    [InlineData(@"RULE:^CN=([^,]+),.*$/$13/", "svc3")]
    [InlineData(@"RULE:^CN=([^,]+),.*$/$1@$4/", "svc@$4")]
    [InlineData(@"RULE:^CN=([^,]+),OU=([^,]+),.*$/$2\/$1\$/", "Unit/svc$")]
    [InlineData(@"RULE:^CN=(?<user>\w+),OU=(\w+).*/$2-${user}-$1/", "Unit-svc-svc")]
    [InlineData(@"RULE:^CN=(\p{Alnum}+),.*$/$1/", "svc")]
    [InlineData(@"RULE:^\QCN=\E([a-z&&[^x]]++),.*$/$1/U", "SVC")]
    [InlineData(@"RULE:^CN=([[:alpha:]]+),.*$/$1/", null)]
    [InlineData(@"RULE:^CN=(?!svc)(.*?),.*$/$1/,RULE:^.*(?<=OU=)(\w+).*$/$1/L", "unit")]
    [InlineData(@"RULE:(?ix) cn = (\w+) .* # rest/$1/", "svc")]
    [InlineData(@"RULE:.*/all/", "allall")]
    [InlineData(@"RULE:.*/$1/,DEFAULT", null)]
    [InlineData(@"RULE:x\\/y/,,DEFAULT,", "CN=svc,OU=Unit,O=Org")]
    public void A_rule_maps_a_name_as_in_Kafka(string rules, string? expected) => Assert.Equal(expected, PrincipalRules.Parse(rules).Apply("CN=svc,OU=Unit,O=Org"));

    [Fact]
    public void Repeated_groups_capture_as_in_Java() => Assert.Equal("aa", PrincipalRules.Parse(@"RULE:(a|ab)+\w/$1/").Apply("abab"));

    [Fact]
    public void A_rule_that_times_out_refuses_the_client() =>
        Assert.Null(PrincipalRules.Parse("RULE:(?=a)(a|aa|a?a)+b/x/,DEFAULT").Apply(new string('a', 200) + "cb"));
}
