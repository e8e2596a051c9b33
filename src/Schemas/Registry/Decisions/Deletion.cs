namespace Compat.Schemas.Registry.Decisions;

/// <summary>Deletes versions, subjects and contexts. A soft delete comes first, and keeps the schema readable by id.</summary>
public static class Deletion
{
    /// <summary>Deletes a version, or the latest for -1, and returns its number.</summary>
    public static int DeleteVersion(this RegistryCall call, string name, int number, bool isPermanent)
    {
        name = call.Target(name, RegistryRight.Delete);
        Subject subject = call.State.FindSubject(name) ?? throw Errors.SubjectNotFound(name);
        SchemaVersion version = subject.Find(number, includeDeleted: true) ?? throw Errors.VersionNotFound(number);
        string what = $"Subject {Errors.Quote(name)} Version {version.Number}";
        if (version.IsDeleted && !isPermanent)
        {
            throw new RegistryException(404, 40406, $"{what} was soft deleted. Set permanent=true to delete permanently");
        }

        call.RefuseIfReadOnly(name);
        RefuseIfReferenced(call, version, referrer => referrer != version && (isPermanent || !referrer.IsDeleted));
        if (!isPermanent)
        {
            call.Put(new(RecordKey.Schema, name, version.Number), version.Write(isDeleted: true));
            return version.Number;
        }

        call.Erase(version.IsDeleted ? version : throw new RegistryException(404, 40407, $"{what} was not deleted first before being permanently deleted"));
        if (subject.Versions.Count == 1)
        {
            EraseSettings(call, name);
        }

        return version.Number;
    }

    /// <summary>Deletes all versions of a subject, and returns their numbers.</summary>
    public static List<int> DeleteSubject(this RegistryCall call, string name, bool isPermanent)
    {
        name = call.Target(name, RegistryRight.Delete);
        Subject subject = call.State.FindSubject(name) ?? throw Errors.SubjectNotFound(name);
        if (subject.LiveCount == 0 && !isPermanent)
        {
            throw new RegistryException(404, 40404, $"Subject {Errors.Quote(name)} was soft deleted. Set permanent=true to delete permanently");
        }

        call.RefuseIfReadOnly(name);
        List<int> numbers = [];
        foreach (SchemaVersion version in subject.Versions.Where(version => isPermanent || !version.IsDeleted))
        {
            RefuseIfReferenced(call, version, referrer => referrer.Subject != name && (isPermanent || !referrer.IsDeleted));
            numbers.Add(!isPermanent || version.IsDeleted
                ? version.Number
                : throw new RegistryException(404, 40405, $"Subject {Errors.Quote(name)} was not deleted first before being permanently deleted"));
        }

        if (isPermanent)
        {
            for (int i = subject.Versions.Count - 1; i >= 0; i--)
            {
                call.Erase(subject.Versions[i]);
            }

            EraseSettings(call, name);
        }
        else
        {
            // Compaction keeps only this record of its key, so it must also cover what an earlier one deleted.
            int highest = subject.FindLast(version => !version.IsDeleted || version.IsDeletedWithSubject)!.Number;
            call.Put(new(RecordKey.DeleteSubject, name), new JsonBuffer().Open('{').Member("subject", name).Member("version", highest).Close('}').Take());
        }

        return numbers;
    }

    /// <summary>Removes a context that has no versions from the list of contexts. Its ids stay used.</summary>
    public static void DeleteContext(this RegistryCall call, string prefix)
    {
        call.Demand(RegistryRight.Configure, null);
        RegistryCall.ValidateName(prefix, isForSettings: true);
        if (call.State.FindContext(prefix) is { IsEmpty: false })
        {
            throw new RegistryException(422, 42211, $"The specified context {Errors.Quote(prefix)} is not empty. Delete its subjects permanently first.");
        }

        call.Erase(new RecordKey(RecordKey.Context, prefix));
    }

    internal static void RefuseIfReferenced(RegistryCall call, SchemaVersion version, Func<SchemaVersion, bool> counts)
    {
        if (call.State.ReferrersOf(version).FirstOrDefault(counts) is { } referrer)
        {
            string who = call.MayRead(referrer.Subject) ? $"version {referrer.Number} of subject {Errors.Quote(referrer.Subject)}" : "a subject that you may not read";
            throw new RegistryException(422, 42206, $"One or more references exist to the schema {{magic=1,keytype=SCHEMA,subject={version.Subject},version={version.Number}}}. "
                + $"One is from {who}. Delete that first{(referrer.IsDeleted ? ", with permanent=true" : "")}.");
        }
    }

    private static void EraseSettings(RegistryCall call, string name)
    {
        // Another registry may have stored versions under a context's own name. The context keeps its settings.
        if (call.State.Modes.ContainsKey(name) && !SubjectNames.IsContext(name))
        {
            call.Erase(new RecordKey(RecordKey.Mode, name));
        }

        if (call.State.Configs.ContainsKey(name) && !SubjectNames.IsContext(name))
        {
            call.Erase(new RecordKey(RecordKey.Config, name));
        }
    }
}
