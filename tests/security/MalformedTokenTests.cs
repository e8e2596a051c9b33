using System.Buffers.Text;
using System.Text;
using Compat.Security.OAuth;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Security.Tests;

/// <summary>JSON whose strings are not valid Unicode parses without an error, and only reading such a string throws.</summary>
public class MalformedTokenTests
{
    private const string Header = """{"alg":"none"}""";
    private const string Claims = """{"sub":"alice","exp":99999999999}""";

    // Latin-1 turns the character FF into a byte that UTF-8 never contains.
    [Theory]
    [InlineData("""{"alg":"\ud800"}""", Claims)]
    [InlineData("{\"alg\":\"\u00ff\"}", Claims)]
    [InlineData("""{"alg":"none","\ud800":1}""", Claims)]
    [InlineData(Header, """{"sub":"\udc00","exp":99999999999}""")]
    [InlineData(Header, """{"sub":"alice","exp":99999999999,"scope":["a","\ud800"]}""")]
    public async Task A_token_with_invalid_Unicode_is_rejected(string header, string claims) => Assert.Null((await CheckAsync(header, claims)).User);

    [Fact]
    public async Task An_escaped_surrogate_pair_is_accepted() =>
        Assert.Equal("\U0001F600", (await CheckAsync(Header, """{"sub":"\ud83d\ude00","exp":99999999999}""")).User);

    [Fact]
    public void Base64_with_stray_bits_is_not_a_token() => Assert.Null(WebToken.TryRead("e30.e30.AB"));

    [Fact]
    public void A_key_set_with_invalid_Unicode_is_a_format_error() =>
        Assert.Throws<FormatException>(() => SigningKey.ReadSet("""{"keys":[{"use":"\ud800"}]}"""u8.ToArray()));

    private static ValueTask<TokenVerdict> CheckAsync(string header, string claims) =>
        new UnsecuredTokens(new Dictionary<string, string>(), new FakeTimeProvider()).CheckAsync($"{Encode(header)}.{Encode(claims)}.");

    private static string Encode(string json) => Base64Url.EncodeToString(Encoding.Latin1.GetBytes(json));
}
