<!-- Code that this program never reaches, and that the compiler cannot leave out by itself. A removed method throws an exception. -->
<linker>
  <!-- TLS here never downloads certificates or their status (TlsSettings.cs). -->
  <assembly fullname="System.Security.Cryptography">
    <type fullname="System.Security.Cryptography.X509Certificates.OpenSslCertificateAssetDownloader">
      <method signature="System.Byte[] DownloadAsset(System.String,System.TimeSpan)" body="remove" />
    </type>
  </assembly>
  <assembly fullname="System.Net.Security">
    <type fullname="System.Net.Http.X509ResourceClient">
      <method signature="System.Threading.Tasks.Task`1&lt;System.Byte[]&gt; DownloadAssetAsync(System.String,System.TimeSpan)" body="remove" />
    </type>
  </assembly>

  <!-- The server speaks only HTTP/1.1 (WebServer.cs), and no client here asks for a later version. -->
  <assembly fullname="Microsoft.AspNetCore.Server.Kestrel.Core">
    <type fullname="Microsoft.AspNetCore.Server.Kestrel.Core.Internal.Http2.Http2Connection">
      <method signature="System.Void .ctor(Microsoft.AspNetCore.Server.Kestrel.Core.Internal.HttpConnectionContext)" body="remove" />
      <method signature="System.Threading.Tasks.Task ProcessRequestsAsync`1(Microsoft.AspNetCore.Hosting.Server.IHttpApplication`1&lt;&gt;)" body="remove" />
    </type>
    <type fullname="Microsoft.AspNetCore.Server.Kestrel.Core.Internal.Http3.Http3Connection">
      <method signature="System.Void .ctor(Microsoft.AspNetCore.Server.Kestrel.Core.Internal.HttpMultiplexedConnectionContext)" body="remove" />
      <method signature="System.Threading.Tasks.Task ProcessRequestsAsync`1(Microsoft.AspNetCore.Hosting.Server.IHttpApplication`1&lt;&gt;)" body="remove" />
    </type>
  </assembly>
  <assembly fullname="System.Net.Http">
    <type fullname="System.Net.Http.HttpConnectionPool">
      <method signature="System.Void CheckForHttp2ConnectionInjection()" body="remove" />
    </type>
    <type fullname="System.Net.Http.Http2Connection">
      <method signature="System.Threading.Tasks.Task`1&lt;System.Net.Http.HttpResponseMessage&gt; SendAsync(System.Net.Http.HttpRequestMessage,System.Boolean,System.Threading.CancellationToken)" body="remove" />
    </type>
  </assembly>

  <!-- The metrics are in a registry of their own (PrometheusMeter.cs), so the default registry is never collected. -->
  <assembly fullname="Prometheus.NetStandard">
    <type fullname="Prometheus.SuppressDefaultMetricOptions">
      <method signature="System.Void ApplyToDefaultRegistry(Prometheus.SuppressDefaultMetricOptions/ConfigurationCallbacks)" body="remove" />
    </type>
  </assembly>
</linker>
