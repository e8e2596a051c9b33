using System.Security.Cryptography.X509Certificates;
using Compat.Platform.Files;
using Compat.Security.Tls;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Security.Tests.Tls;

public sealed class OwnAuthorityTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Every_start_in_eleven_years_leaves_eleven_months_and_only_one_replaces_the_authority()
    {
        var authority = new OwnAuthority(new SettingFiles(), _folder.Path, _time);
        HashSet<string> authorities = [];
        for (int start = 0; start < 80; start++)
        {
            await authority.PrepareAsync(["localhost"]);
            using X509Certificate2 server = X509Certificate2.CreateFromPem(File.ReadAllText(authority.ServerFile));
            Assert.InRange((server.NotAfter - _time.GetUtcNow()).TotalDays, 334, 398);
            authorities.Add(File.ReadAllText(authority.AuthorityFile));
            _time.Advance(TimeSpan.FromDays(50));
        }

        Assert.Equal(2, authorities.Count);
    }

    [Fact]
    public async Task A_read_only_directory_fails_a_start_only_shortly_before_the_expiry()
    {
        await new OwnAuthority(new SettingFiles(), _folder.Path, _time).PrepareAsync(["localhost"]);
        var authority = new OwnAuthority(new ReadOnlyFiles(), _folder.Path, _time);

        _time.Advance(TimeSpan.FromDays(360));
        await authority.PrepareAsync(["localhost"]);

        _time.Advance(TimeSpan.FromDays(10));
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => authority.PrepareAsync(["localhost"]));
    }

    private sealed class ReadOnlyFiles : SettingFiles
    {
        public override void Write(string path, ReadOnlySpan<byte> content, bool isSecret) => throw new UnauthorizedAccessException();
    }
}
