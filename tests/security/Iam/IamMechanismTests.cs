using System.Globalization;
using System.Text;
using System.Text.Json;
using Compat.Security.Iam;
using Compat.Security.Sasl;
using Microsoft.Extensions.Time.Testing;
using static Compat.Security.Tests.Iam.IamLogins;

namespace Compat.Security.Tests.Iam;

public class IamMechanismTests
{
    private static readonly DateTimeOffset Now = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);

    [Theory]
    [InlineData("localhost", null, "2a2b9641764e589c7b92d6154a9e1f47f7d66b81d26b7145af4f47a6a6de5e67")]
    [InlineData("kafka.us-east-1.amazonaws.com", "a+b/c=", "da6e92c46e2c339b4d430957102bc4e75c8a584e1e45986c235e5f84ffd3f435")]
    public void A_signature_equals_its_vector(string host, string? token, string signature) =>
        Assert.Equal(signature, IamRequest.Sign(host, "us-east-1", new IamCredentials("app", "secret", token), Now).Parameters["X-Amz-Signature"]);

    [Fact]
    [Trait("Needs", "Recordings")]
    public async Task The_recorded_logins_of_real_libraries_are_accepted()
    {
        JsonElement logins = JsonElement.Parse(File.ReadAllText(Recordings.PathOf("reference/cloud-logins.json"))).GetProperty("logins");
        Assert.Equal(6, logins.GetArrayLength());
        foreach (JsonElement login in logins.EnumerateArray())
        {
            var date = DateTimeOffset.ParseExact($"{login.GetProperty("date")}", "yyyyMMddTHHmmssK", CultureInfo.InvariantCulture);
            SaslReply reply = await AskAsync($"{login.GetProperty("mechanism")}", $"{login.GetProperty("authBytes")}", date);
            Assert.Equal("app", reply.User ?? reply.Doubt);
            Assert.Equal(date.AddSeconds(login.GetProperty("expires").GetInt32()), reply.Until);
        }
    }

    [Theory]
    [InlineData(Msk, """^\{"version":"2020_10_22","request-id":"[-0-9a-f]{36}"}$""")]
    [InlineData(Bearer, "^$")]
    public async Task The_response_has_the_form_that_Java_demands(string mechanism, string pattern)
    {
        SaslReply reply = await AskAsync(mechanism, Wrap(mechanism, Sign(mechanism, Now)));
        Assert.Equal("app", reply.User);
        Assert.Matches(pattern, Encoding.UTF8.GetString(reply.Message.Span));
    }

    [Theory]
    [InlineData(-900, null)]
    [InlineData(-899, 1.0)]
    [InlineData(300, 900.0)]
    [InlineData(301, null)]
    public async Task A_session_lasts_from_1_to_900_seconds(int secondsAhead, double? session) =>
        Assert.Equal(session, ((await AskAsync(Msk, Sign(Msk, Now.AddSeconds(secondsAhead)))).Until - Now)?.TotalSeconds);

    [Theory]
    [InlineData("localhost", "LOCALHOST", "wrong signature")]
    [InlineData("app", "twin", "wrong signature")]
    [InlineData("us-east-1", "us-east-2", "wrong signature")]
    [InlineData("030405Z", "030406Z", "wrong signature")]
    [InlineData("900", "900.0", "wrong signature")]
    [InlineData("temporary", "other", "wrong signature")]
    [InlineData("security-token", "other", "wrong signature")]
    [InlineData("Connect", "Alter", "Action must be")]
    [InlineData("SHA256", "SHA512", "X-Amz-Algorithm must be")]
    [InlineData("aws4_request", "aws5_request", "X-Amz-Credential must be")]
    [InlineData("0102T", "0103T", "X-Amz-Credential must be")]
    [InlineData("900", "NaN", "X-Amz-Expires must be")]
    [InlineData("900", "99999999999999999999", "X-Amz-Expires must be")]
    [InlineData("signature", "other", "X-Amz-Signature is missing")]
    [InlineData("user-agent", "X-Amz-Expires", "a parameter is repeated")]
    public async Task An_altered_field_is_refused(string original, string altered, string cause)
    {
        foreach (string mechanism in Mechanisms)
        {
            string text = Sign(mechanism, Now).Replace(original, altered, StringComparison.OrdinalIgnoreCase);
            AssertRefused(cause, await AskAsync(mechanism, Wrap(mechanism, text)));
        }
    }

    [Theory]
    [InlineData(Msk, ":\"host\"", ":\"date\"", "X-Amz-SignedHeaders must be")]
    [InlineData(Msk, "2020_10_22", "2020_10_23", "version must be")]
    [InlineData(Bearer, "=host", "=date", "X-Amz-SignedHeaders must be")]
    [InlineData(Bearer, "/?", "/path?", "wrong signature")]
    [InlineData(Bearer, "/?", "/?Added=1&", "wrong signature")]
    public async Task An_altered_envelope_is_refused(string mechanism, string original, string altered, string cause) =>
        AssertRefused(cause, await AskAsync(mechanism, Wrap(mechanism, Sign(mechanism, Now).Replace(original, altered))));

    [Fact]
    public async Task An_unsigned_JWT_is_refused() =>
        AssertRefused("no JWT", await AskAsync(Bearer, "n,,\u0001auth=Bearer eyJhbGciOiJub25lIn0.eyJzdWIiOiJhcHAifQ.\u0001\u0001"));

    [Fact]
    public async Task Another_authorization_id_is_refused() =>
        AssertRefused("authorization id", await AskAsync(Bearer, Wrap(Bearer, Sign(Bearer, Now)).Replace("n,,", "n,a=twin,")));

    [Theory]
    [InlineData(Msk)]
    [InlineData(Bearer)]
    public async Task A_valid_login_above_the_size_limit_is_refused(string mechanism)
    {
        string text = Sign(mechanism, Now).Replace("test", new string('x', IamMechanism.MaxMessageBytes));
        AssertRefused("more than 32768 bytes", await AskAsync(mechanism, Wrap(mechanism, text)));
    }

    [Theory]
    [InlineData(Msk)]
    [InlineData(Bearer)]
    public Task A_mutated_login_is_refused_or_gives_the_same_session(string mechanism) => TestSeeds.RunAsync(quick: 2, all: 20, async seed =>
    {
        string[] pieces = ["", "\"", "\\", "\\ud800", "%", "%ff", "&", "=", "/", "?", "{", "[", ",", ".", "-", "9", "\0", "\u0001", "é", " "];
        var random = new Random(seed);
        string valid = Sign(mechanism, Now);
        for (int round = 0; round < 1000; round++)
        {
            string message = Wrap(mechanism, Mutate(valid));
            SaslReply reply = await AskAsync(mechanism, round % 4 == 0 ? Mutate(message) : message);
            if (reply.Refusal is null)
            {
                Assert.Equal(("app", Now.AddSeconds(900)), (reply.User, reply.Until));
                continue;
            }

            AssertRefused("IAM", reply);
        }

        string Mutate(string text)
        {
            int start = random.Next(text.Length);
            int end = Math.Min(text.Length, start + random.Next(1 << random.Next(7)));
            return text[..start] + pieces[random.Next(pieces.Length)] + text[end..];
        }
    });

    private static void AssertRefused(string cause, SaslReply reply)
    {
        Assert.Null(reply.User);
        Assert.Matches(@"^\[[-0-9a-f]{36}]: [A-Za-z ]+$", reply.Refusal);
        Assert.Contains(cause, reply.Doubt);
        Assert.DoesNotMatch(@"temporary|\w{20}", reply.Doubt);
    }

    private static ValueTask<SaslReply> AskAsync(string mechanism, string message, DateTimeOffset? now = null)
    {
        var secrets = new Dictionary<string, string> { ["app"] = "secret", ["twin"] = "secret" };
        return new IamMechanism(mechanism, secrets, new FakeTimeProvider(now ?? Now)).AnswerAsync(Encoding.UTF8.GetBytes(message));
    }
}
