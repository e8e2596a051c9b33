namespace Compat.Security.Kerberos;

/// <summary>A Kerberos step has failed. The message is the library's, and contains no key.</summary>
internal sealed class KerberosException(string message) : Exception(message);
