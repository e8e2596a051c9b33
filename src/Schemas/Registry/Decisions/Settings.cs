using System.Text.Json;

namespace Compat.Schemas.Registry.Decisions;

/// <summary>Configs and modes. Each method takes a subject or a context's prefix, which is empty for the default context. Aliases do not apply.</summary>
public static class Settings
{
    /// <summary>The config of a subject or a context: its own, or with <paramref name="inherit"/> the one that applies to it.</summary>
    public static SubjectConfig GetConfig(this RegistryCall call, string name, bool inherit)
    {
        name = Scope(call, name, RegistryRight.Read);
        return inherit ? call.ConfigOf(name)
            : OwnConfig(call, name) ?? throw new RegistryException(404, 40408, $"Subject {Errors.Quote(name)} does not have subject-level compatibility configured");
    }

    /// <summary>Changes the members that a request's body names, and returns the new config.</summary>
    public static SubjectConfig UpdateConfig(this RegistryCall call, string name, JsonElement body)
    {
        name = Scope(call, name, RegistryRight.Configure);
        SubjectConfig? old = call.State.Configs.GetValueOrDefault(name);
        SubjectConfig config = (old ?? new()).Update(body, isRecord: false);
        RegistryCall.ValidateName(name, isForSettings: true);
        call.RefuseIfReadOnly(name);
        byte[] value = config.Write(new(), SubjectConfig.StoredLevel, name).Take();
        if (value.Length > (old?.RecordBytes ?? 0))
        {
            call.RefuseIfFull();
        }

        call.Put(new(RecordKey.Config, name), value);
        return config;
    }

    /// <summary>Removes a config and returns it.</summary>
    public static SubjectConfig DeleteConfig(this RegistryCall call, string name)
    {
        name = Scope(call, name, RegistryRight.Configure);
        SubjectConfig config = OwnConfig(call, name) ?? throw Errors.SubjectNotFound(name);
        call.RefuseIfReadOnly(name);
        call.Erase(new RecordKey(RecordKey.Config, name));
        return config;
    }

    /// <summary>The mode of a subject or a context: its own, or with <paramref name="inherit"/> the one that applies to it.</summary>
    public static string GetMode(this RegistryCall call, string name, bool inherit)
    {
        name = Scope(call, name, RegistryRight.Read);
        return inherit ? call.State.ModeOf(name)
            : OwnMode(call, name) ?? throw new RegistryException(404, 40409, $"Subject {Errors.Quote(name)} does not have subject-level mode configured");
    }

    /// <summary>Sets a mode, or removes it for null. Without <paramref name="force"/>, IMPORT needs a scope without live versions, and removes the soft-deleted ones.</summary>
    public static void SetMode(this RegistryCall call, string name, string? mode, bool force)
    {
        name = Scope(call, name, RegistryRight.Configure);
        RegistryCall.ValidateName(name, isForSettings: true);
        if (mode is null)
        {
            call.Erase(new RecordKey(RecordKey.Mode, name));
            return;
        }

        mode = mode.ToUpperInvariant();
        if (!RegistryModes.IsKnown(mode) || (mode == RegistryModes.Forward && name != SubjectNames.GlobalContext))
        {
            throw new RegistryException(422, 42204, $"Invalid mode. Valid values are READWRITE, READONLY and IMPORT, and FORWARD for {SubjectNames.GlobalContext}");
        }

        if (mode == RegistryModes.Import && call.State.ModeOf(name) != RegistryModes.Import && !force)
        {
            ClearForImport(call, name);
        }

        // A full registry must still be able to leave READONLY, or nothing could be deleted.
        if (!call.State.Modes.ContainsKey(name) && name != "")
        {
            call.RefuseIfFull();
        }

        call.Put(new(RecordKey.Mode, name), new JsonBuffer().Open('{').Member("subject", name).Member("mode", mode).Close('}').Take());
    }

    /// <summary>Removes a mode and returns it. For a context, <paramref name="recursive"/> also removes the modes of its subjects.</summary>
    public static string? DeleteMode(this RegistryCall call, string name, bool recursive)
    {
        name = Scope(call, name, RegistryRight.Configure);
        string? mode = OwnMode(call, name) ?? (recursive ? null : throw Errors.SubjectNotFound(name));
        call.Erase(new RecordKey(RecordKey.Mode, name));
        if (recursive && SubjectNames.IsContext(name))
        {
            foreach (string subject in call.State.Modes.Keys.Where(other => other != name && SubjectNames.ContextOf(other) == name).Order(StringComparer.Ordinal))
            {
                call.Demand(RegistryRight.Configure, subject);
                call.Erase(new RecordKey(RecordKey.Mode, subject));
            }
        }

        return mode;
    }

    private static string Scope(RegistryCall call, string name, RegistryRight right)
    {
        name = SubjectNames.Normalize(name);
        call.Demand(right, SubjectNames.IsContext(name) ? null : name);
        return name;
    }

    /// <summary>These scopes report the default where others report that they have no setting.</summary>
    private static bool HasDefault(string name) => name == "" || SubjectNames.ContextOf(name) == SubjectNames.GlobalContext;

    private static SubjectConfig? OwnConfig(RegistryCall call, string name) =>
        (call.State.Configs.GetValueOrDefault(name) ?? (HasDefault(name) ? new() : null))?.Complete(call.Options.DefaultCompatibility);

    private static string? OwnMode(RegistryCall call, string name) => call.State.Modes.GetValueOrDefault(name) ?? (HasDefault(name) ? RegistryModes.ReadWrite : null);

    private static void ClearForImport(RegistryCall call, string name)
    {
        if (call.State.SubjectsIn(name).Any(subject => subject.LiveCount > 0))
        {
            throw Errors.NotPermitted("Cannot import since found existing subjects. Import into an empty subject or context, or add force=true to keep the existing ones.");
        }

        foreach (Subject subject in call.State.SubjectsIn(name))
        {
            call.Demand(RegistryRight.Delete, subject.Name);
            foreach (SchemaVersion version in subject.Versions)
            {
                Deletion.RefuseIfReferenced(call, version, _ => true);
                call.Erase(version);
            }
        }

        call.Put(new(RecordKey.ClearSubject, name), new JsonBuffer().Open('{').Member("subject", name).Close('}').Take());
    }
}
