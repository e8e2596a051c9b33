// Writes which generic methods a first test with the package Compat.Testing runs, to src/Testing/Start.mibc. `dotnet pack src/Testing` compiles them in advance.
// src/Server/Start.mibc also has those of `compat send` and `compat read`, for `dotnet pack src/Server`.
// The compiler finds the others by itself, but not these: the code is the framework's, the types are the broker's, and the call is a virtual one.
//
//   dotnet run -c Release scripts/startprofile.cs
//
// Worth a run when a first start has become slower. A method that exists no more is ignored.
#:project ../src/Server/Server.csproj
#:package Confluent.Kafka
#:property PublishAot=false
#:property RunAnalyzers=false
using System.Diagnostics.Tracing;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using Compat.Testing;
using Confluent.Kafka;

using var compiled = new CompiledMethods();
await using (TestKafka kafka = await TestKafka.StartAsync())
{
    using IProducer<string, string> producer = new ProducerBuilder<string, string>(new ProducerConfig { BootstrapServers = kafka.BootstrapServers }).Build();
    await producer.ProduceAsync("orders", new() { Key = "42", Value = "hello" });
    using IConsumer<string, string> consumer = new ConsumerBuilder<string, string>(
        new ConsumerConfig { BootstrapServers = kafka.BootstrapServers, GroupId = "app", AutoOffsetReset = AutoOffsetReset.Earliest }).Build();
    consumer.Subscribe("orders");
    consumer.Commit(consumer.Consume(TimeSpan.FromSeconds(30)));
    consumer.Close();
    await kafka.Topic("orders").ShouldReceiveAsync(key: "42");
}

WriteProfile("Testing");
await using (TestKafka kafka = await TestKafka.StartAsync())
{
    RunProgram("send", "demo", "hello", "--bootstrap-server", kafka.BootstrapServers);
    RunProgram("read", "demo", "--bootstrap-server", kafka.BootstrapServers);
}

WriteProfile("Server");

void WriteProfile(string project)
{
    string path = Path.Combine(Path.GetDirectoryName(ThisFile())!, "..", "src", project, "Start.mibc");
    int count = Profile.Write(path, compiled.All());
    Console.WriteLine($"{count} methods, {new FileInfo(path).Length / 1024} KB: {path}");
}

static void RunProgram(params string[] arguments)
{
    if (Assembly.Load("compat").EntryPoint!.Invoke(null, [arguments]) is not 0)
    {
        throw new InvalidOperationException($"compat {arguments[0]} has failed.");
    }
}

static string ThisFile([CallerFilePath] string path = "") => path;

/// <summary>Hears of each method that the runtime compiles.</summary>
internal sealed class CompiledMethods : EventListener
{
    private const EventKeywords Jit = (EventKeywords)0x10;
    private const uint IsDynamic = 1;

    private readonly List<(nint Handle, string Type)> _methods = [];

    public IEnumerable<MethodBase> All()
    {
        (nint, string)[] methods;
        lock (_methods)
        {
            methods = [.. _methods];
        }

        return [.. methods.Select(each => Find(each.Item1, each.Item2)).OfType<MethodBase>().Distinct()];
    }

    protected override void OnEventSourceCreated(EventSource source)
    {
        if (source.Name == "Microsoft-Windows-DotNETRuntime")
        {
            EnableEvents(source, EventLevel.Verbose, Jit);
        }
    }

    protected override void OnEventWritten(EventWrittenEventArgs written)
    {
        if (written.EventName!.StartsWith("MethodLoadVerbose", StringComparison.Ordinal) && ((uint)written.Payload![5]! & IsDynamic) == 0)
        {
            lock (_methods)
            {
                _methods.Add(((nint)(ulong)written.Payload[0]!, (string)written.Payload[6]!));
            }
        }
    }

    /// <summary>The method of a handle. Several assemblies may have a type of its type's name, such as those that the compiler makes.</summary>
    private static MethodBase? Find(nint handle, string typeName)
    {
        Assembly[] assemblies = AppDomain.CurrentDomain.GetAssemblies();
        foreach (Assembly home in assemblies)
        {
            bool isOuter = true;
            Type? type = Type.GetType(typeName, null, (_, name, _) =>
            {
                bool wasOuter = isOuter;
                isOuter = false;
                return wasOuter ? home.GetType(name) : assemblies.Select(assembly => assembly.GetType(name)).FirstOrDefault(found => found is not null);
            });
            try
            {
                if (type is not null && MethodBase.GetMethodFromHandle(RuntimeMethodHandle.FromIntPtr(handle), type.TypeHandle) is { } method)
                {
                    return method.IsGenericMethod || type.IsGenericType ? method : null;
                }
            }
            catch (ArgumentException)
            {
                // It is the method of a namesake.
            }
        }

        return null;
    }
}

/// <summary>
/// The file that crossgen2 takes as --mibc: an assembly whose code names the methods. AssemblyDictionary names the groups, each with the assemblies that its
/// methods have to do with, their own first.
/// </summary>
internal static class Profile
{
    public static int Write(string path, IEnumerable<MethodBase> methods)
    {
        var assembly = new PersistedAssemblyBuilder(new AssemblyName("Start"), typeof(object).Assembly);
        ModuleBuilder module = assembly.DefineDynamicModule("Start");
        ILGenerator dictionary = Code(module, "AssemblyDictionary");
        int count = 0;
        foreach (IGrouping<string, MethodBase> group in methods.Where(IsOfTheBroker).GroupBy(Assemblies).OrderBy(group => group.Key, StringComparer.Ordinal))
        {
            MethodBuilder named = module.DefineGlobalMethod($"Assemblies_{count}", MethodAttributes.Public | MethodAttributes.Static, typeof(void), []);
            ILGenerator code = named.GetILGenerator();
            foreach (MethodBase method in group)
            {
                code.Emit(OpCodes.Ldtoken, method is ConstructorInfo constructor ? module.GetMethodMetadataToken(constructor) : module.GetMethodMetadataToken((MethodInfo)method));
                code.Emit(OpCodes.Pop);
                count++;
            }

            code.Emit(OpCodes.Ret);
            dictionary.Emit(OpCodes.Ldstr, group.Key);
            dictionary.Emit(OpCodes.Ldtoken, named);
            dictionary.Emit(OpCodes.Pop);
        }

        dictionary.Emit(OpCodes.Ret);
        module.CreateGlobalFunctions();
        assembly.Save(path);
        return count;
    }

    private static ILGenerator Code(ModuleBuilder module, string name) =>
        module.DefineGlobalMethod(name, MethodAttributes.Public | MethodAttributes.Static, typeof(void), []).GetILGenerator();

    private static bool IsOfTheBroker(MethodBase method) => Assemblies(method).Split(';').All(name => !name.StartsWith("Confluent", StringComparison.Ordinal) && name != "startprofile");

    private static string Assemblies(MethodBase method)
    {
        string own = method.DeclaringType!.Assembly.GetName().Name!;
        var others = new SortedSet<string>(StringComparer.Ordinal);
        foreach (Type type in method.DeclaringType.GetGenericArguments().Concat(method.IsGenericMethod ? method.GetGenericArguments() : []))
        {
            Collect(type, others);
        }

        others.Remove(own);
        return string.Concat(others.Prepend(own).Select(name => name + ";"));
    }

    private static void Collect(Type type, SortedSet<string> assemblies)
    {
        if (type.HasElementType)
        {
            Collect(type.GetElementType()!, assemblies);
        }
        else if (!type.IsPrimitive && type.FullName != "System.__Canon")
        {
            assemblies.Add(type.Assembly.GetName().Name!);
            foreach (Type argument in type.GetGenericArguments())
            {
                Collect(argument, assemblies);
            }
        }
    }
}
