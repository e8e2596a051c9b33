using System.Security.Cryptography;
using System.Text;
using Compat.Brokers.Tests.Configuration;
using Compat.Security.Configuration;
using Compat.Security.OAuth;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Security.Tests.OAuth;

/// <summary>Which tokens are taken, with a signature and without.</summary>
public class TokenTests
{
    private static readonly DateTimeOffset Now = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly FakeTimeProvider Time = new(Now);
    private static readonly TestSigningKey Key = TestSigningKey.Rsa("k");

    [Theory]
    [InlineData("RS256")]
    [InlineData("RS384")]
    [InlineData("RS512")]
    [InlineData("PS256")]
    [InlineData("PS384")]
    [InlineData("PS512")]
    [InlineData("ES256")]
    [InlineData("ES384")]
    [InlineData("ES512")]
    public async Task A_token_is_taken_by_the_key_of_its_issuer_alone(string algorithm)
    {
        TestSigningKey Make(string id, string? pair = null) => algorithm[0] == 'E' ? TestSigningKey.Elliptic(id, algorithm) : TestSigningKey.Rsa(id, algorithm, pair: pair);
        TestSigningKey key = Make("a");
        string token = key.Sign(Claims());
        Assert.Equal(new TokenVerdict("alice", Now.AddHours(1)), await CheckAsync(token, key.PublicSet(Key)));
        Assert.Null((await CheckAsync(token, Make("a", pair: "b").PublicSet())).User);
        Assert.Null((await CheckAsync(token, Make("b").PublicSet())).User);
        Assert.Null((await CheckAsync(token[..^8] + "AAAAAAAA", key.PublicSet())).User);
        Assert.Equal("alice", (await CheckAsync(key.Sign(Claims(), new { alg = algorithm }), Make("x").PublicSet(key))).User);
    }

    [Fact]
    public async Task Unsigned_forged_and_malformed_tokens_are_refused()
    {
        string set = Key.PublicSet();
        byte[] publicText = Encoding.UTF8.GetBytes(set);
        string none = Key.Sign(Claims(), new { alg = "none" }, _ => []);
        string hmac = Key.Sign(Claims(), new { alg = "HS256", kid = "k" }, text => HMACSHA256.HashData(publicText, text));
        string critical = Key.Sign(Claims(), new { alg = "RS256", kid = "k", crit = new[] { "b64" } });
        foreach (string token in new[] { none, none[..^1], hmac, critical, "", "a.b", "a.b.c.d", "e30.e30.", "..", $"{new string('x', 100_000)}.e30.e30" })
        {
            Assert.Null((await CheckAsync(token, set)).User);
        }

        // A key of 1024 bits can be broken.
        TestSigningKey weak = TestSigningKey.Rsa("w", bits: 1024);
        Assert.Null((await CheckAsync(weak.Sign(Claims()), weak.PublicSet())).User);
    }

    [Theory]
    [InlineData("exp", null, "no expiry time")]
    [InlineData("exp", -31, "has expired")]
    [InlineData("exp", -29, null)]
    [InlineData("iat", null, "no issue time")]
    [InlineData("iat", 7200, "expires before its issue time")]
    [InlineData("nbf", 29, null)]
    [InlineData("nbf", 31, "not valid yet")]
    [InlineData("nbf", "soon", "not valid yet")]
    [InlineData("iss", "https://other.test/", "expected.issuer")]
    [InlineData("iss", null, "expected.issuer")]
    [InlineData("aud", "another-cluster", "expected.audience")]
    [InlineData("aud", "x,the-cluster", null)]
    [InlineData("aud", null, "expected.audience")]
    [InlineData("sub", " ", "names no user")]
    [InlineData("sub", 5, "names no user")]
    [InlineData("scope", "", "scope")]
    [InlineData("scope", "a,a", "scope")]
    [InlineData("scope", "a,b", null)]
    public async Task Its_claims_have_to_be_right(string claim, object? value, string? problem)
    {
        Dictionary<string, object> claims = Claims();
        claims.Remove(claim);
        if (value is int seconds && claim != "sub")
        {
            claims[claim] = (Now + TimeSpan.FromSeconds(seconds)).ToUnixTimeSeconds();
            claims["iat"] = claim == "exp" ? Now.AddHours(-1).ToUnixTimeSeconds() : claims["iat"];
        }
        else if (value is not null)
        {
            claims[claim] = value is string text && text.Contains(',', StringComparison.Ordinal) ? text.Split(',') : value;
        }

        TokenVerdict verdict = await CheckAsync(Key.Sign(claims), Key.PublicSet());

        Assert.Equal(problem is null ? "alice" : null, verdict.User);
        Assert.Contains(problem ?? "", verdict.Problem ?? "", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("typ=Bearer", "alice")]
    [InlineData("token_type=Bearer", "alice")]
    [InlineData("typ=ID token_type=Bearer", null)]
    [InlineData("other=Bearer", null)]
    public async Task A_token_needs_the_expected_type(string types, string? user)
    {
        Dictionary<string, object> claims = Claims();
        Array.ForEach(types.Split(' '), type => claims[type.Split('=')[0]] = type.Split('=')[1]);
        Assert.Equal(user, (await CheckAsync(Key.Sign(claims), Key.PublicSet(), "sasl.oauthbearer.expected.token.type=Bearer")).User);
        Assert.Equal("alice", (await CheckAsync(Key.Sign(claims), Key.PublicSet())).User);
    }

    [Fact]
    public async Task Other_claims_may_name_the_user()
    {
        Dictionary<string, object> claims = Claims();
        claims["client"] = "billing";
        Assert.Equal("billing", (await CheckAsync(Key.Sign(claims), Key.PublicSet(), "sasl.oauthbearer.sub.claim.name=client")).User);
    }

    [Theory]
    [InlineData("", "sub=alice exp=60 iat=0", "alice")]
    [InlineData("", "sub=alice exp=60", "alice")]
    [InlineData("", "sub=alice exp=0", null)]
    [InlineData("AllowableClockSkewMs=1000", "sub=alice exp=0", "alice")]
    [InlineData("", "sub=alice exp=60 iat=1", null)]
    [InlineData("", "sub=alice", null)]
    [InlineData("", "exp=60", null)]
    [InlineData("PrincipalClaimName=name", "sub=alice name=bob exp=60", "bob")]
    [InlineData("RequiredScope=a b", "sub=alice exp=60 scope=b,a,c", "alice")]
    [InlineData("RequiredScope=a b", "sub=alice exp=60 scope=a", null, "[a, b]")]
    [InlineData("RequiredScope=a,ScopeClaimName=may", "sub=alice exp=60 may=a", "alice")]
    public async Task Without_keys_a_token_without_a_signature_is_taken(string options, string claims, string? user, string? scope = null)
    {
        Dictionary<string, object> values = claims.Split(' ').Select(claim => claim.Split('=')).ToDictionary(
            claim => claim[0],
            claim => claim[0] is "exp" or "iat" ? Now.ToUnixTimeSeconds() + int.Parse(claim[1], System.Globalization.CultureInfo.InvariantCulture)
                : claim[0] is "scope" ? claim[1].Split(',') : (object)claim[1]);
        var check = new UnsecuredTokens(
            options.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(option => option.Split('=')).ToDictionary(option => $"unsecuredValidator{option[0]}", option => option[1]), Time);

        TokenVerdict verdict = await check.CheckAsync(Key.Sign(values, new { alg = "none" }, _ => []));

        Assert.Equal((user, scope), (verdict.User, verdict.MissingScope));
        Assert.Null((await check.CheckAsync(Key.Sign(values))).User);
        Assert.Null((await check.CheckAsync(Key.Sign(values, new { alg = "RS256" }, _ => []))).User);
    }

    [Theory]
    [InlineData("n,,\u0001auth=Bearer a.b.c\u0001\u0001", "a.b.c", null)]
    [InlineData("n,a=al=2Cice,\u0001auth=bearer  a\u0001logicalCluster=x y\u0001\u0001", "a", "al,ice")]
    [InlineData("hello")]
    [InlineData("n,,\u0001auth=Bearer a")]
    [InlineData("n,,\u0001auth=Bearer \u0001\u0001")]
    [InlineData("n,,\u0001auth=Basic a\u0001\u0001")]
    [InlineData("n,,\u0001auth=Bearer a b\u0001\u0001")]
    [InlineData("n,,\u0001x=y\u0001\u0001")]
    [InlineData("n,,\u0001auth=Bearer a\u0001x1=y\u0001\u0001")]
    [InlineData("n,,\u0001auth=Bearer a\u0001x=\u0001\u0001")]
    [InlineData("y,,\u0001auth=Bearer a\u0001\u0001")]
    [InlineData("n,x,\u0001auth=Bearer a\u0001\u0001")]
    public void A_client_shows_its_token_in_one_message(string message, string? token = null, string? id = null) =>
        Assert.Equal(token is null ? null : new OAuthMessage(token, id), OAuthMessage.TryRead(Encoding.UTF8.GetBytes(message)));

    [Theory]
    [InlineData("sasl.oauthbearer.expected.audience", "sasl.oauthbearer.jwks.endpoint.url=http://x/", "sasl.oauthbearer.expected.issuer=i")]
    [InlineData("sasl.oauthbearer.expected.issuer", "sasl.oauthbearer.jwks.endpoint.url=http://x/", "sasl.oauthbearer.expected.audience=a")]
    [InlineData("allowed.urls", "sasl.oauthbearer.jwks.endpoint.url=http://y/")]
    [InlineData("http, https or file", "sasl.oauthbearer.jwks.endpoint.url=ftp://x/")]
    [InlineData("http, https or file", "sasl.oauthbearer.jwks.endpoint.url=/keys.json")]
    [InlineData("[hidden]", "sasl.oauthbearer.jwks.endpoint.url=http://a:b@x/")]
    [InlineData("sasl.oauthbearer.jwks.endpoint.url", "listener.name.sasl_plaintext.oauthbearer.sasl.server.callback.handler.class=org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler")]
    [InlineData("sasl.oauthbearer.jwt.validator.class", "sasl.oauthbearer.jwt.validator.class=com.example.Trusting")]
    public void Settings_that_would_take_any_token_are_refused(string expected, params string[] settings) =>
        Assert.Contains(expected, Assert.Throws<Compat.Text.Settings.ConfigException>(() => Load(settings)).Message, StringComparison.Ordinal);

    [Fact]
    public void A_listener_may_have_settings_of_its_own()
    {
        const string Prefix = "listener.name.sasl_plaintext.oauthbearer.sasl.oauthbearer";
        OAuthConfig config = Load(
            $"{Prefix}.jwks.endpoint.url=http://x/", $"{Prefix}.expected.audience=a,b", "sasl.oauthbearer.allow.unverified.issuer=true", "sasl.oauthbearer.expected.audience=c");
        Assert.Equal(("http://x/", "a,b", null), (config.Keys!.Url.ToString(), string.Join(',', config.Audiences), config.Issuer));
    }

    private static Dictionary<string, object> Claims() => IdentityProvider.Claims("alice", Now, TimeSpan.FromHours(1));

    private static ValueTask<TokenVerdict> CheckAsync(string token, string keys, params string[] settings) => new SignedTokens(
        Load(["sasl.oauthbearer.jwks.endpoint.url=http://x/", $"sasl.oauthbearer.expected.issuer={IdentityProvider.Issuer}", $"sasl.oauthbearer.expected.audience={IdentityProvider.Audience}", .. settings]),
        new FixedKeys(keys), Time).CheckAsync(token);

    private static OAuthConfig Load(params string[] settings) => TestConfig.Load(
        ["listeners=SASL_PLAINTEXT://:9092", "inter.broker.listener.name=SASL_PLAINTEXT", "sasl.enabled.mechanisms=OAUTHBEARER", $"{OAuthConfig.AllowedUrls}=http://x/,ftp://x/", .. settings])
        .Security!.ByListener["SASL_PLAINTEXT"].Sasl!.OAuth!;

    private sealed class FixedKeys(string json) : IKeySource
    {
        public string? Problem => null;

        public ValueTask<IReadOnlyList<SigningKey>> FindAsync(WebToken token, SigningAlgorithm algorithm) =>
            new([.. SigningKey.ReadSet(Encoding.UTF8.GetBytes(json)).Where(key => key.Fits(token, algorithm))]);

        public void Begin()
        {
        }

        public void Dispose()
        {
        }
    }
}
