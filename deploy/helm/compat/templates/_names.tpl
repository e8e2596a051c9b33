{{/* Kubernetes adds a hash to the name in a pod's label, which has at most 63 characters. */}}
{{- define "compat.name" -}}
{{- $default := contains "compat" .Release.Name | ternary .Release.Name (printf "%s-compat" .Release.Name) -}}
{{- .Values.fullnameOverride | default $default | trunc 48 | trimSuffix "-" -}}
{{- end -}}

{{- define "compat.labels" -}}
app.kubernetes.io/name: compat
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "compat.selector" -}}
{{ include "compat.labels" . }}
app.kubernetes.io/component: broker
{{- end -}}

{{- define "compat.image" -}}
{{- with .Values.image -}}
{{- $version := .digest | empty | ternary (printf ":%s" (toString .tag)) (printf "@%s" .digest) -}}
{{- printf "%s%s" (list .registry .repository | compact | join "/") $version | quote -}}
{{- end -}}
{{- end -}}

{{- define "compat.domain" -}}
{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{- define "compat.podDomain" -}}
{{ include "compat.name" . }}-nodes.{{ include "compat.domain" . }}
{{- end -}}

{{- define "compat.bootstrap" -}}
{{ include "compat.name" . }}.{{ include "compat.domain" . }}:9092
{{- end -}}

{{- define "compat.protocol" -}}
{{ .Values.secure | ternary "SASL_SSL" "PLAINTEXT" }}
{{- end -}}

{{- define "compat.voters" -}}
{{ eq (int .Values.replicas) 1 | ternary 1 (int .Values.controllers) }}
{{- end -}}

{{/* The name of a Secret. The argument is (list ROOT KIND). */}}
{{- define "compat.secret" -}}
{{- $root := first . -}}
{{ get $root.Values.existingSecrets (last .) | default (printf "%s-%s" (include "compat.name" $root) (last .)) }}
{{- end -}}

{{/* How many pods the release has now. It is 0 at the installation, and wherever the chart is rendered without a cluster. */}}
{{- define "compat.replicasBefore" -}}
{{ lookup "apps/v1" "StatefulSet" .Release.Namespace (include "compat.name" .) | dig "spec" "replicas" 0 }}
{{- end -}}
