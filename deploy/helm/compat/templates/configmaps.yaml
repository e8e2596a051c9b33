{{- $name := include "compat.name" . -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels:
    {{- include "compat.labels" . | nindent 4 }}
data:
  {{- /* One file for each pod, because an image without a shell cannot compute its ports. */}}
  {{- range $index := until (int .Values.replicas) }}
  {{ $index }}.properties: |
    {{- include "compat.sharedSettings" $ | nindent 4 }}
    node.id={{ $index }}
    advertised.listeners={{ include "compat.protocol" $ }}://{{ $name }}-{{ $index }}.{{ include "compat.podDomain" $ }}:9092,LOCAL://localhost:{{ add 9092 $index }}
    {{- if $.Values.external.type }},EXTERNAL://{{ include "compat.externalAddress" (list $ $index) }}{{ end }}
  {{- end }}
  admin.properties: |
    security.protocol={{ include "compat.protocol" . }}
    {{- if .Values.secure }}
    config.providers=env
    config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
    sasl.mechanism=PLAIN
    sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="${env:ADMIN_PASSWORD}";
    ssl.truststore.type=PEM
    ssl.truststore.location=/run/tls/ca.crt
    {{- end }}
  declarations.yaml: |
    {{- dict "topics" .Values.topics | toYaml | nindent 4 }}
    {{- range $user, $declared := .Values.users }}
    ---
    {{- $spec := pick $declared "quotas" }}
    {{- $_ := set $spec "authentication" (dict "type" "scram-sha-512") }}
    {{- $_ := set $spec "authorization" (dict "type" "simple" "acls" ($declared.acls | default list)) }}
    {{- dict "apiVersion" "kafka.strimzi.io/v1beta2" "kind" "KafkaUser" "metadata" (dict "name" $user) "spec" $spec | toYaml | nindent 4 }}
    {{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-state
  labels:
    {{- include "compat.labels" . | nindent 4 }}
  annotations:
    {{- /* It describes the volumes, which outlive the release. */}}
    helm.sh/resource-policy: keep
data:
  controllers: {{ include "compat.voters" . | quote }}
  users: {{ include "compat.knownUsers" . | quote }}
