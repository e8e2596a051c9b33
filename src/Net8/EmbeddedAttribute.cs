namespace Microsoft.CodeAnalysis;

/// <summary>Hides a type from friend assemblies. Each assembly has its own copy of these types, and two visible copies would conflict.</summary>
internal sealed partial class EmbeddedAttribute : Attribute;
