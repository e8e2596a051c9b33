using System.Text;
using Compat.Schemas.Formats;

namespace Compat.Schemas.Avro;

/// <summary>Where a codec is in a value, for its errors: <c>$.lines[2].prices["EUR"]</c>.</summary>
internal sealed class ValuePath
{
    private const int Field = -1;
    private const int Key = -2;
    private const int MaxShown = 20;

    private readonly List<string> _names = [];
    private readonly List<int> _indexes = [];

    public int Depth => _names.Count;

    public void EnterField(string name) => Enter(name, Field);

    public void EnterKey(string key) => Enter(key, Key);

    public void EnterItem(int index) => Enter("", index);

    public void Leave()
    {
        _names.RemoveAt(_names.Count - 1);
        _indexes.RemoveAt(_indexes.Count - 1);
    }

    public override string ToString()
    {
        var text = new StringBuilder(Depth > MaxShown ? "$.." : "$");
        for (int i = Math.Max(0, Depth - MaxShown); i < Depth; i++)
        {
            text.Append(_indexes[i] switch
            {
                Field => "." + SchemaJson.Printable(_names[i], 100),
                Key => $"[{SchemaJson.Quote(_names[i])}]",
                int index => $"[{index}]",
            });
        }

        return text.ToString();
    }

    private void Enter(string name, int index)
    {
        _names.Add(name);
        _indexes.Add(index);
    }
}
