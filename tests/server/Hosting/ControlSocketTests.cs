using Compat.Platform;
using Compat.Platform.Files;
using Compat.Platform.Processes;
using Compat.Server.States;

namespace Compat.Server.Tests.Hosting;

public class ControlSocketTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Only_the_file_in_the_brokers_own_directory_leads_to_it(bool usesPort)
    {
        Assert.SkipUnless(usesPort || Capabilities.HasAbstractSockets, "Only Linux has abstract sockets.");
        using var directory = new TemporaryDirectory();
        using var copy = new TemporaryDirectory();
        IStorage storage = HostMachine.CreateStorage();
        string file = Path.Combine(directory.Path, ControlSocket.FileName);
        using (ControlSocket.Open(directory.Path, [9091, 9092], Echo, usesPort))
        {
            using (ControlChannel channel = ControlSocket.TryConnect(storage, directory.Path, 9092)!)
            {
                byte[] bytes = [.. Enumerable.Range(0, 200_000).Select(index => (byte)(index % 251))];
                channel.Write(bytes);
                channel.Send("end");
                using var received = new MemoryStream();
                Assert.Equal("end", channel.Receive(received));
                Assert.Equal(bytes, received.ToArray());
            }

            Assert.True(HostMachine.IsPrivate(file));
            Assert.Null(ControlSocket.TryConnect(storage, directory.Path, 9192));
            File.Copy(file, Path.Combine(copy.Path, ControlSocket.FileName));
            Assert.Null(ControlSocket.TryConnect(storage, copy.Path));
            string[] parts = File.ReadAllText(file).Split(' ');
            File.WriteAllText(file, $"{parts[0]} ?{parts[1][1..]} {parts[2]}");
            Assert.Null(ControlSocket.TryConnect(storage, directory.Path));
        }

        Assert.False(File.Exists(file));

        static void Echo(ControlChannel channel)
        {
            using var bytes = new MemoryStream();
            string text = channel.Receive(bytes);
            channel.Write(bytes.ToArray());
            channel.Send(text);
        }
    }
}
