{{- define "compat.protocolMap" -}}
{{- $protocol := include "compat.protocol" . -}}
{{ $protocol }}:{{ $protocol }},CONTROLLER:{{ $protocol }},LOCAL:{{ $protocol }},EXTERNAL:{{ $protocol }}
{{- end -}}

{{/* The settings of all pods. They do not depend on the number of pods, so that scaling restarts none. */}}
{{- define "compat.sharedSettings" -}}
{{- $name := include "compat.name" . -}}
{{- $voters := list -}}
{{- range until (include "compat.voters" . | int) -}}
{{- $voters = append $voters (printf "%d@%s-%d.%s:9093" . $name . (include "compat.podDomain" $)) -}}
{{- end -}}
{{- /* The id follows from the names, so it also fits the volumes of an earlier installation. */ -}}
cluster.id={{ printf "%s/%s" .Release.Namespace $name | sha256sum | trunc 21 }}A
process.roles=broker,controller
controller.quorum.voters={{ join "," $voters }}
controller.listener.names=CONTROLLER
inter.broker.listener.name={{ include "compat.protocol" . }}
listener.security.protocol.map={{ include "compat.protocolMap" . }}
listeners={{ include "compat.protocol" . }}://:9092,CONTROLLER://:9093,LOCAL://127.0.0.1:9094{{ if .Values.external.type }},EXTERNAL://:9095{{ end }}
schema.registry.listeners={{ if .Values.schemaRegistry.enabled }}{{ .Values.secure | ternary "https" "http" }}://:8081{{ end }}
{{- if .Values.secure }}
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:admin{{ with get .Values.config "super.users" }};{{ . }}{{ end }}
{{- end }}
{{- range $setting, $value := .Values.secure | ternary (omit .Values.config "super.users") .Values.config }}
{{- /* A properties file has the escapes of JSON, and toJson prints a large number without an exponent. */}}
{{ $setting }}={{ toJson $value | trimPrefix "\"" | trimSuffix "\"" }}
{{- end }}
{{- end -}}

{{/* The address of one pod outside Kubernetes. The argument is (list ROOT INDEX). */}}
{{- define "compat.externalAddress" -}}
{{- $index := last . -}}
{{- with (first .).Values.external -}}
{{- $host := index .hosts (eq (len .hosts) 1 | ternary 0 $index | int) -}}
{{ $host }}:{{ eq .type "NodePort" | ternary (add .firstNodePort $index) 9092 }}
{{- end -}}
{{- end -}}

{{/* Everyone whom this release has ever declared, as a JSON list. It remembers a removed user even if the hook fails. */}}
{{- define "compat.knownUsers" -}}
{{- $before := lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-state" (include "compat.name" .)) | dig "data" "users" "[]" -}}
{{ concat (fromJsonArray $before) (keys .Values.users) | uniq | sortAlpha | toJson }}
{{- end -}}
