namespace Compat.Web.Console.Api;

/// <summary>The type of a property in the page's generated declarations, where the C# type says less.</summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class TypeScriptAttribute(string type) : Attribute
{
    public string Type => type;
}
