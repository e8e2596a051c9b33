namespace Projects;

/// <summary>Names this program in tests, like the class that Aspire's SDK generates.</summary>
public sealed class AppHost;
