using Compat.Platform.Files;

namespace Compat.Platform.Tests.Files;

public class MountTableTests
{
    private const string Table = """
        21 1 254:0 / / rw,relatime shared:1 - ext4 /dev/vda rw
        22 21 0:21 / /tmp rw,nosuid shared:2 master:7 - tmpfs tmpfs rw,size=1024k
        23 21 0:22 / /a\040b rw - ramfs  rw
        24 21 0:23 / /plain rw - overlay overlay rw,lowerdir=/volatile,upperdir=/u,workdir=/w
        25 21 0:24 / /older rw - overlay overlay rw,lowerdir=/l,upperdir=/u,workdir=/w,volatile
        26 21 0:25 / /newer rw - overlay overlay rw,lowerdir=/l,upperdir=/u,workdir=/w,fsync=volatile,userxattr
        27 21 7:1 / /data rw - xfs /dev/loop1 rw
        28 21 0:26 / /ext4 rw - btrfs /dev/vdb rw

        """;

    [Theory]
    [InlineData("254:0", false)]
    [InlineData("0:21", true)]
    [InlineData("0:22", true)]
    [InlineData("0:23", false)]
    [InlineData("0:24", true)]
    [InlineData("0:25", true)]
    [InlineData("0:2", false)]
    public void Memory_and_volatile_overlays_lose_flushed_files(string device, bool isVolatile) =>
        Assert.Equal(isVolatile, MountTable.IsVolatile(Table.ReplaceLineEndings("\n"), device));

    [Theory]
    [InlineData("254:0", true)]
    [InlineData("7:1", true)]
    [InlineData("0:26", false)]
    [InlineData("0:21", false)]
    [InlineData("0:2", false)]
    public void Only_ext4_and_XFS_overwrite_faster_than_they_append(string device, bool isFaster) =>
        Assert.Equal(isFaster, MountTable.OverwritesFaster(Table.ReplaceLineEndings("\n"), device));
}
