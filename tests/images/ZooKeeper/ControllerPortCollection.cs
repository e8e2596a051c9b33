namespace Compat.Images.Tests.ZooKeeper;

/// <summary>Tests whose brokers choose their controllers' ports. They run in turn, because one could take the port of another's stopped broker.</summary>
[CollectionDefinition(Name)]
public sealed class ControllerPortCollection : ICollectionFixture<ZooKeeperServer>
{
    public const string Name = "controller ports";
}
