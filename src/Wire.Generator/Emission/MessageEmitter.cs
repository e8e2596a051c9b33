using Compat.Wire.Generator.Model;

namespace Compat.Wire.Generator.Emission;

/// <summary>Emits the classes of a page's messages.</summary>
public static class MessageEmitter
{
    /// <summary>Emits one file of C# for a page; null when the page has no message that needs code.</summary>
    public static string? Emit(PageSchema page)
    {
        CodeWriter code = CodeWriter.Begin("Compat.Wire.Messages");
        List<MessageSchema> messages = [.. page.Messages.Where(message => message.Kind != MessageKind.Header)];
        messages.ForEach(message => EmitMessage(code, message));
        FieldListEmitter.EmitReaders(code, page);
        if (page.Api is not null)
        {
            new RequestEmitter(code, page).Emit();
            new ErrorResponseEmitter(code, page).Emit();
        }

        return messages.Count == 0 ? null : code.ToString();
    }

    private static void EmitMessage(CodeWriter code, MessageSchema message)
    {
        StructContext context = new(message);
        code.Summary(message.Summary.Length > 0 ? message.Summary : message.Name + ".");
        code.Open($"public sealed partial class {message.Name} : {Interfaces(message)}");
        EmitConstants(code, message);
        PropertyEmitter.Emit(code, context);
        EmitInterfaceMembers(code, message);
        EmitEntryPoints(code, message);
        new ReadEmitter(code, context).Emit();
        code.Line();
        new WriteEmitter(code, context).Emit();
        FieldListEmitter.Emit(code, context);
        foreach (StructSchema declared in message.Structs)
        {
            EmitStruct(code, message, declared);
        }

        code.Close();
    }

    private static void EmitStruct(CodeWriter code, MessageSchema message, StructSchema declared)
    {
        StructContext context = new(message, declared);
        code.Line();
        code.Line($"/// <summary>{declared.Name} of <see cref=\"{message.Name}\"/>, versions {declared.Versions}.</summary>");
        code.Open($"public sealed partial class {declared.ClassName}");
        PropertyEmitter.Emit(code, context);
        new ReadEmitter(code, context).Emit();
        code.Line();
        new WriteEmitter(code, context).Emit();
        FieldListEmitter.Emit(code, context);
        if (DefaultComparison.IsNeeded(message, declared))
        {
            code.Line();
            DefaultComparison.Emit(code, declared);
        }

        code.Close();
    }

    private static void EmitConstants(CodeWriter code, MessageSchema message)
    {
        EmitConstant(code, "The first version of the message.", "MinVersion", message.Versions.Low);
        EmitConstant(code, "The last version of the message.", "MaxVersion", message.Versions.High);
        EmitConstant(
            code,
            "The first version in the flexible encoding; 32767 when there is none.",
            "FirstFlexibleVersion",
            message.Flexible.IsEmpty ? VersionRange.Open : message.Flexible.Low);
        if (message.Kind is MessageKind.Metadata or MessageKind.RecordKey or MessageKind.RecordValue)
        {
            EmitConstant(code, "The number that tells this record from the others of its log.", "RecordType", message.Key);
        }
    }

    private static void EmitConstant(CodeWriter code, string summary, string name, int value)
    {
        code.Line($"/// <summary>{summary}</summary>");
        code.Line($"public const short {name} = {value};");
        code.Line();
    }

    private static void EmitInterfaceMembers(CodeWriter code, MessageSchema message)
    {
        string self = $"IWireMessage<{message.Name}>";
        code.Line($"static short {self}.LowestVersion => MinVersion;");
        code.Line();
        code.Line($"static short {self}.HighestVersion => MaxVersion;");
        code.Line();
        string key = $"(global::Compat.Wire.ApiKey){message.Key}";
        switch (message.Kind)
        {
            case MessageKind.Request:
                code.Line($"static ApiKey IRequest.Key => {key};");
                code.Line();
                code.Line($"ApiKey IRequest<{ResponseOf(message)}>.RequestKey => {key};");
                code.Line();
                break;
            case MessageKind.Response:
                code.Line($"static ApiKey IResponse.Key => {key};");
                code.Line();
                new ErrorListEmitter(code, message).Emit();
                break;
            case MessageKind.Metadata:
                code.Line("short IMetadataRecord.Type => RecordType;");
                code.Line();
                break;
        }
    }

    private static void EmitEntryPoints(CodeWriter code, MessageSchema message)
    {
        code.Line("/// <summary>Reads the message in a version.</summary>");
        code.Line("/// <exception cref=\"WireFormatException\">The version is none of the message's, or the bytes are not a message.</exception>");
        code.Open($"public static {message.Name} Read(ref WireReader reader, short version)");
        code.Line($"WireFields.CheckReadVersion(\"{message.Name}\", version, MinVersion, MaxVersion);");
        code.Line($"{message.Name} message = new();");
        code.Line("message.ReadFields(ref reader, version);");
        code.Line("return message;");
        code.Close();
        code.Line();
        code.Line("/// <summary>Writes the message in a version.</summary>");
        code.Line("/// <exception cref=\"InvalidOperationException\">The version is none of the message's, or it cannot carry a field that is set.</exception>");
        code.Open("public void Write(ref WireWriter writer, short version)");
        code.Line($"WireFields.CheckWriteVersion(\"{message.Name}\", version, MinVersion, MaxVersion);");
        code.Line("WriteFields(ref writer, version);");
        code.Close();
        code.Line();
    }

    private static string Interfaces(MessageSchema message)
    {
        string self = $"IWireMessage<{message.Name}>";
        return message.Kind switch
        {
            MessageKind.Request => $"{self}, IRequest, IRequest<{ResponseOf(message)}>",
            MessageKind.Response => $"{self}, IResponse",
            MessageKind.Metadata => $"{self}, IMetadataRecord, IStoredRecord",
            _ => $"{self}, IStoredRecord",
        };
    }

    private static string ResponseOf(MessageSchema request) =>
        request.Name.Substring(0, request.Name.Length - "Request".Length) + "Response";
}
