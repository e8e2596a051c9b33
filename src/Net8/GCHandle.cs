namespace System.Runtime.InteropServices;

/// <summary>The typed handle of .NET 10.</summary>
[Microsoft.CodeAnalysis.Embedded]
internal readonly struct GCHandle<T> : IDisposable
    where T : class
{
    private readonly GCHandle _handle;

    public GCHandle(T target) => _handle = GCHandle.Alloc(target);

    private GCHandle(GCHandle handle) => _handle = handle;

    public T Target => (T)_handle.Target!;

    public static GCHandle<T> FromIntPtr(nint value) => new(GCHandle.FromIntPtr(value));

    public static nint ToIntPtr(GCHandle<T> value) => GCHandle.ToIntPtr(value._handle);

    public void Dispose() => _handle.Free();
}
