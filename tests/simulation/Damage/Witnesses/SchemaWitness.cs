using Compat.Replication.Metadata;

namespace Compat.Simulation.Damage.Witnesses;

/// <summary>A schema id has one schema for ever, and the registry finds it.</summary>
internal sealed class SchemaWitness(SimulationContext context) : Witness(context, TopicName.Schemas)
{
    // A call has no connection that would break when its broker ends.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private readonly List<(int Id, string Name)> _schemas = [];
    private int _names;

    protected override int Questions => _schemas.Count;

    public override async Task ChangeAsync()
    {
        string name = $"R{++_names}";
        Task<int> registration = Application.RegisterAsync(name, SchemaOf(name));
        if (await CompletesAsync(registration))
        {
            int id = await registration;
            Require(!_schemas.Exists(schema => schema.Id == id), $"{name} gets schema id {id}, which {_schemas.Find(schema => schema.Id == id).Name} has");
            _schemas.Add((id, name));
        }
    }

    protected override async Task<bool> AskAsync(int question)
    {
        (int id, string name) = _schemas[question];
        Task<string?> search = Application.FindSchemaAsync(id);
        if (!await CompletesAsync(search))
        {
            return false;
        }

        string? found = await search;
        Require(found == SchemaOf(name) || (IsLossAllowed && found is null), $"schema id {id} was given to {name} and is {found ?? "not found"}");
        return true;
    }

    private static string SchemaOf(string name) => $$"""{"type":"record","name":"{{name}}","fields":[]}""";

    private async Task<bool> CompletesAsync(Task call) => await Task.WhenAny(call, Task.Delay(Timeout, Client.Clock)) == call;
}
