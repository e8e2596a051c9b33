namespace Compat.Schemas.Formats;

/// <summary>A schema's text and everything that its parser needs.</summary>
/// <param name="Text">The schema. Protobuf may also be a base64 <c>FileDescriptorProto</c>.</param>
/// <param name="References">All direct and indirect references, each once and after those that it depends on.</param>
/// <param name="IsStrict">False for imported and stored schemas, which an earlier registry may have checked less.</param>
public sealed record SchemaSource(string Text, IReadOnlyList<ReferencedText> References, bool IsStrict = true);

/// <summary>The stored text of a referenced schema.</summary>
/// <param name="Name">The name by which the referrer knows it: a type name, a URL or a file name.</param>
/// <param name="Text">The schema.</param>
public sealed record ReferencedText(string Name, string Text);
