{{- define "compat.keptSecret" -}}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "compat.name" (first .) }}-{{ last . }}
  labels:
    {{- include "compat.labels" (first .) | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
{{- end -}}

{{- if .Values.secure }}
{{- $name := include "compat.name" . }}
{{- $before := dict }}
{{- range list "cluster" "passwords" "authority" }}
{{- $_ := set $before . (lookup "v1" "Secret" $.Release.Namespace (printf "%s-%s" $name .) | dig "data" dict) }}
{{- end }}

{{- if not .Values.existingSecrets.cluster }}
---
{{ include "compat.keptSecret" (list . "cluster") }}
data:
  cluster-secret: {{ get $before.cluster "cluster-secret" | default (randAlphaNum 48 | b64enc) | quote }}
{{- end }}

{{- if not .Values.existingSecrets.passwords }}
---
{{ include "compat.keptSecret" (list . "passwords") }}
data:
  {{- range append (keys .Values.users | sortAlpha) "admin" }}
  {{ quote . }}: {{ get $before.passwords . | default (randAlphaNum 24 | b64enc) | quote }}
  {{- end }}
{{- end }}

{{- if not .Values.existingSecrets.tls }}
{{- $authority := dict }}
{{- if $before.authority }}
{{- $authority = buildCustomCert (get $before.authority "ca.crt") (get $before.authority "ca.key") }}
{{- else }}
{{- $authority = genCAWithKey (printf "%s authority" $name) 3650 (genPrivateKey "ecdsa") }}
{{- end }}
{{- $service := printf "%s.%s" $name .Release.Namespace }}
{{- $hosts := list "localhost" $name $service (printf "%s.svc" $service) (printf "%s.%s" $name (include "compat.domain" .)) (printf "*.%s" (include "compat.podDomain" .)) }}
{{- $addresses := list "127.0.0.1" }}
{{- range .Values.external.hosts }}
{{- if regexMatch "^[0-9.]+$" . }}
{{- $addresses = append $addresses . }}
{{- else }}
{{- $hosts = append $hosts . }}
{{- end }}
{{- end }}
{{- /* Each upgrade renews the certificate. The brokers load it without a restart. */}}
{{- $certificate := genSignedCertWithKey $name (uniq $addresses) (uniq $hosts) 825 $authority (genPrivateKey "ecdsa") }}
---
{{ include "compat.keptSecret" (list . "authority") }}
data:
  ca.crt: {{ b64enc $authority.Cert }}
  ca.key: {{ b64enc $authority.Key }}
---
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  name: {{ $name }}-tls
  labels:
    {{- include "compat.labels" . | nindent 4 }}
data:
  ca.crt: {{ b64enc $authority.Cert }}
  tls.crt: {{ b64enc $certificate.Cert }}
  tls.key: {{ b64enc $certificate.Key }}
---
{{- /* Applications mount this, and so need no access to a private key. */}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-ca
  labels:
    {{- include "compat.labels" . | nindent 4 }}
data:
  ca.crt: {{ quote $authority.Cert }}
{{- end }}
{{- end }}
