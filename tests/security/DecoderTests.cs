using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Compat.Brokers.Security;
using Compat.Security.Jaas;
using Compat.Security.Sasl;
using Compat.Security.Tls;

namespace Compat.Security.Tests;

/// <summary>What others write and this broker reads: login modules, stores, names, rules, and the messages of strangers.</summary>
public class DecoderTests
{
    private const string Jaas = """
        // the brokers' own
        KafkaServer {
           org.apache.kafka.common.security.plain.PlainLoginModule required
           username="admin" password="a\"b\\c;{}=" user_alice=plain /* no quotes */ user_bob="";
           org.apache.kafka.common.security.scram.ScramLoginModule Required;
        };
        external.KafkaServer { x.Y optional; };
        """;

    [Fact]
    public void A_JAAS_file_has_sections_with_login_modules()
    {
        IReadOnlyDictionary<string, IReadOnlyList<JaasEntry>> sections = JaasText.ReadFile(Jaas);
        Assert.Equal(["KafkaServer", "external.KafkaServer"], sections.Keys);
        JaasEntry plain = sections["KafkaServer"][0];
        Assert.True(plain.Is("PlainLoginModule"));
        Assert.Equal(("admin", "a\"b\\c;{}="), plain.Own);
        Assert.Equal([("alice", "plain"), ("bob", "")], plain.Users.Select(user => (user.Key, user.Value)));
        Assert.Null(sections["KafkaServer"][1].Own);
    }

    [Theory]
    [InlineData("", "there is no login module")]
    [InlineData("x.Y required user_a=\"secret\"", "a semicolon")]
    [InlineData("x.Y user_a=\"secret\";", "required, requisite")]
    [InlineData("x.Y required user_a \"secret\";", "expected =")]
    [InlineData("x.Y required\n user_a=\"secret;", "line 2 of the login modules: expected a quotation mark")]
    public void A_JAAS_syntax_error_does_not_reveal_the_password(string text, string expected)
    {
        FormatException refusal = Assert.Throws<FormatException>(() => JaasText.ReadEntries(text));
        Assert.Contains(expected, refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("CN=alice,OU=Dev,O=Test", "CN=alice, OU=Dev, O=Test")]
    [InlineData("CN=Duke \\, J.,C=DE", "C=DE, CN=\"Duke , J.\"", true)]
    [InlineData("1.2.840.113549.1.9.1=#1603614062,CN=x", "CN=x, E=a@b", true)]
    public void A_name_is_written_as_Java_writes_it(string expected, string name, bool isReversed = false)
    {
        X500DistinguishedNameFlags flags = isReversed ? X500DistinguishedNameFlags.None : X500DistinguishedNameFlags.Reversed;
        Assert.Equal(expected, DistinguishedName.Format(new X500DistinguishedName(name, flags)));
    }

    [Theory]
    [InlineData("1303615f2a", "CN=a_*")]
    [InlineData("160361c3a4", "CN=aä")]
    [InlineData("130361ff62", "2.5.4.3=#130361ff62")]
    [InlineData("0c0361ff62", "2.5.4.3=#0c0361ff62")]
    public void A_name_outside_the_alphabet_of_its_type_is_read(string value, string expected) =>
        Assert.Equal(expected, DistinguishedName.Format(new X500DistinguishedName(Convert.FromHexString($"300e310c300a0603550403{value}"))));

    [Theory]
    [InlineData("DEFAULT", "CN=Ann,O=X", "CN=Ann,O=X")]
    [InlineData("RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/,DEFAULT", "CN=svc,OU=ServiceUsers,O=X", "svc")]
    [InlineData("RULE:^CN=(.*?),O=.*$/dev-$1/U", "CN=Ann,O=X", "DEV-ANN")]
    [InlineData("RULE:^.*CN=(\\w+).*$/$1/L , DEFAULT", "OU=a,CN=Ann,O=X", "ann")]
    [InlineData("RULE:CN=Ann/x/,RULE:.*a\\/b.*/slash/", "CN=a/b", "slash")]
    [InlineData("RULE:CN=An/x/", "CN=Ann", null)]
    [InlineData("", "CN=Ann", "CN=Ann")]
    public void The_first_rule_that_fits_names_the_principal(string rules, string name, string? expected) =>
        Assert.Equal(expected, PrincipalRules.Parse(rules).Apply(name));

    [Theory]
    [InlineData("DEFAUL")]
    [InlineData("RULE:a")]
    [InlineData("RULE:(/b/")]
    [InlineData("DEFAULT DEFAULT")]
    public void A_malformed_principal_mapping_rule_is_refused(string rules) => Assert.Throws<StoreException>(() => PrincipalRules.Parse(rules));

    /// <summary>Whatever arrives is refused in the way that callers expect, and quickly.</summary>
    [Fact]
    public async Task Damaged_input_is_refused_in_order()
    {
        var random = new Random(23);
        byte[] store = File.ReadAllBytes(TestStores.PathOf("server.jks"));
        byte[] jaas = Encoding.UTF8.GetBytes(Jaas);
        byte[] scram = Encoding.UTF8.GetBytes("n,,n=frank,r=abcdef");
        var plain = new PlainMechanism(new Dictionary<string, string> { ["alice"] = "alice-pw" });
        var server = new ScramMechanism(ScramHash.Sha256, _ => null, _ => null);
        for (int i = 0; i < 3000; i++)
        {
            Expect<StoreException, CryptographicException>(() => JksStore.Read(Damage(store, random), null).Key(TestStores.KeyPassword));
            Expect<FormatException, FormatException>(() => JaasText.ReadFile(Encoding.UTF8.GetString(Damage(jaas, random))));
            Assert.Null((await plain.AnswerAsync(Damage("\0alice\0alice-px"u8.ToArray(), random))).User);
            ISaslExchange exchange = server.Begin();
            await exchange.AnswerAsync(Damage(scram, random));
            Assert.Null((await exchange.AnswerAsync(Damage("c=biws,r=abcdef,p=AAAA"u8.ToArray(), random))).User);
        }
    }

    private static void Expect<TOne, TOther>(Action read)
    {
        try
        {
            read();
        }
        catch (Exception e) when (e is TOne or TOther)
        {
            // That is what damage leads to, unless it hit something that does not matter.
        }
    }

    private static byte[] Damage(byte[] bytes, Random random)
    {
        byte[] damaged = bytes[..random.Next(bytes.Length / 2, bytes.Length + 1)];
        for (int i = random.Next(4); i > 0 && damaged.Length > 0; i--)
        {
            damaged[random.Next(damaged.Length)] = (byte)random.Next(256);
        }

        return damaged;
    }
}
