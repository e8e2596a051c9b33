using System.Text;
using Compat.Brokers.Tests.Coverage;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Security.Sasl;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Security;

public class ScramTests
{
    private const string Salt = "W22ZaJ0SNY7soEsUEjb6gQ==";

    /// <summary>The example of RFC 7677, whose proofs somebody else has computed.</summary>
    [Fact]
    public void Keys_are_those_of_the_standard()
    {
        byte[] salted = ScramHash.Sha256.SaltedPassword("pencil", Convert.FromBase64String(Salt), 4096);
        byte[] conversation = Encoding.ASCII.GetBytes(
            "n=user,r=rOprNGfwEbeRWgbNEkqO,r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096,"
            + "c=biws,r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0");
        byte[] proof = ScramHash.Sha256.Sign(ScramHash.Sha256.StoredKey(salted), conversation);
        ScramText.Xor(proof, ScramHash.Sha256.ClientKey(salted));
        Assert.Equal("dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=", Convert.ToBase64String(proof));
        Assert.Equal("6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=", Convert.ToBase64String(ScramHash.Sha256.Sign(ScramHash.Sha256.ServerKey(salted), conversation)));
    }

    [Theory]
    [InlineData("SCRAM-SHA-256", "pencil", false, true)]
    [InlineData("SCRAM-SHA-512", "pencil", false, true)]
    [InlineData("SCRAM-SHA-256", "pencil", true, true)]
    [InlineData("SCRAM-SHA-256", "pen", false, false)]
    public async Task A_SCRAM_login_with_the_right_password_succeeds(string mechanism, string password, bool repeatsNonce, bool isIn)
    {
        var hash = ScramHash.Of(mechanism);
        ISaslExchange exchange = Server(hash).Begin();
        string first = "n=a=2Cb=3D,r=mine=";
        string challenge = Encoding.UTF8.GetString((await exchange.AnswerAsync(Encoding.UTF8.GetBytes($"n,,{first}"))).Message.Span);
        Assert.StartsWith("r=mine=", challenge, StringComparison.Ordinal);

        SaslReply reply = await exchange.AnswerAsync(Encoding.UTF8.GetBytes(Proof(hash, password, first, challenge, repeatsNonce ? "mine=" : "")));

        Assert.Equal(isIn ? "a,b=" : null, reply.User);
        Assert.Equal(isIn, reply.Refusal is null);
    }

    [Fact]
    public async Task A_user_that_does_not_exist_is_challenged_like_any_other()
    {
        ScramMechanism server = Server(ScramHash.Sha256);
        async Task<string[]> ChallengeAsync(string user) =>
            Encoding.UTF8.GetString((await server.Begin().AnswerAsync(Encoding.UTF8.GetBytes($"n,,n={user},r=x"))).Message.Span).Split(',');
        string[] nobody = await ChallengeAsync("nobody");
        Assert.Equal(nobody[1..], (await ChallengeAsync("nobody"))[1..]);
        Assert.NotEqual(nobody[1], (await ChallengeAsync("somebody"))[1]);
        Assert.Equal("i=4096", nobody[2]);
    }

    [Theory]
    [InlineData("hello")]
    [InlineData("p=tls-unique,,n=frank,r=abc")]
    [InlineData("n,,n=,r=abc")]
    [InlineData("n,,n=a=2Db,r=abc")]
    [InlineData("n,,n=frank")]
    [InlineData("n,a=bob,n=frank,r=abcdef")]
    public async Task A_malformed_SCRAM_client_first_message_is_refused(string message) =>
        Assert.StartsWith("Authentication failed", (await Server(ScramHash.Sha256).Begin().AnswerAsync(Encoding.UTF8.GetBytes(message))).Refusal, StringComparison.Ordinal);

    [Theory]
    [EveryVersion(ApiKey.AlterUserScramCredentials)]
    public async Task Credentials_are_kept_in_the_metadata_and_let_their_user_in(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        byte[] salt = [1, 2, 3];
        byte[] salted = ScramHash.Sha256.SaltedPassword("pencil", salt, 4096);
        AlterUserScramCredentialsRequest.ScramCredentialUpsertion Upsertion(string name, int iterations = 4096, sbyte mechanism = 1) =>
            new() { Name = name, Mechanism = mechanism, Iterations = iterations, Salt = salt, SaltedPassword = salted };

        AlterUserScramCredentialsResponse made = await client.AskAsync<AlterUserScramCredentialsRequest, AlterUserScramCredentialsResponse>(
            new()
            {
                Upsertions = [Upsertion("dora"), Upsertion("few", 100), Upsertion("many", 100_000), Upsertion("", 4096), Upsertion("odd", mechanism: 9), Upsertion("twice"), Upsertion("twice"), Upsertion("few"), Upsertion("bob")],
                Deletions = [new() { Name = "bob", Mechanism = 1 }],
            },
            version);

        Assert.Equal(
            [
                ("", ErrorCode.UnacceptableCredential), ("bob", ErrorCode.ResourceNotFound), ("dora", ErrorCode.None), ("few", ErrorCode.UnacceptableCredential),
                ("many", ErrorCode.UnacceptableCredential), ("odd", ErrorCode.UnsupportedSaslMechanism), ("twice", ErrorCode.DuplicateResource),
            ],
            made.Results.Select(result => (result.User, result.ErrorCode)).OrderBy(result => result.User, StringComparer.Ordinal));

        UserScramCredentialRecord record = broker.Parts.Image.Retained.FindCredential(1, "dora")!;
        Assert.Equal(ScramHash.Sha256.StoredKey(salted), record.StoredKey.ToArray());
        Assert.Equal(ScramHash.Sha256.ServerKey(salted), record.ServerKey.ToArray());

        AlterUserScramCredentialsResponse gone = await client.AskAsync<AlterUserScramCredentialsRequest, AlterUserScramCredentialsResponse>(
            new() { Deletions = [new() { Name = "dora", Mechanism = 1 }] }, version);
        Assert.Equal(ErrorCode.None, Assert.Single(gone.Results).ErrorCode);
        Assert.Null(broker.Parts.Image.Retained.FindCredential(1, "dora"));
    }

    private static ScramMechanism Server(ScramHash hash) =>
        new(hash, user => user == "a,b=" ? ScramCredential.Of(hash, "pencil", Convert.FromBase64String(Salt), 4096) : null, _ => null);

    internal static string Proof(ScramHash hash, string password, string first, string challenge, string repeated)
    {
        string[] parts = challenge.Split(',');
        string last = $"c=biws,r={repeated}{parts[0][2..]}";
        byte[] salted = hash.SaltedPassword(password, Convert.FromBase64String(parts[1][2..]), int.Parse(parts[2][2..]));
        byte[] proof = hash.Sign(hash.StoredKey(salted), Encoding.UTF8.GetBytes($"{first},{challenge},{last}"));
        ScramText.Xor(proof, hash.ClientKey(salted));
        return $"{last},p={Convert.ToBase64String(proof)}";
    }
}
