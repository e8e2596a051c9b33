{{/* What the pods of brokers and of commands have in common. */}}
{{- define "compat.pod" -}}
automountServiceAccountToken: false
{{- /* A Service named kafka would add variables that the broker reads as settings. */}}
enableServiceLinks: false
securityContext:
  {{- $safe := dict "runAsNonRoot" true "fsGroupChangePolicy" "OnRootMismatch" "seccompProfile" (dict "type" "RuntimeDefault") }}
  {{- mergeOverwrite $safe .Values.podSecurityContext | toYaml | nindent 2 }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . | quote }}
  {{- end }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{ toJson . }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{ toJson . }}
{{- end }}
{{- end -}}

{{- define "compat.container" -}}
image: {{ include "compat.image" . }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
command: [/app/compat]
resources: {{ toJson .Values.resources }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end -}}

{{- define "compat.adminPassword" -}}
- name: ADMIN_PASSWORD
  valueFrom:
    secretKeyRef: {name: {{ include "compat.secret" (list . "passwords") | quote }}, key: admin}
{{- end -}}

{{/* A container that runs one command as admin. The argument is (list ROOT NAME ARGUMENTS). */}}
{{- define "compat.command" -}}
{{- $root := first . -}}
- name: {{ index . 1 }}
  {{- include "compat.container" $root | nindent 2 }}
  args: {{ concat (last .) (list "-b" (include "compat.bootstrap" $root) "--command-config" "/etc/compat/admin.properties") | toJson }}
  {{- if $root.Values.secure }}
  env:
    {{- include "compat.adminPassword" $root | nindent 4 }}
  {{- end }}
  volumeMounts:
    - {name: config, mountPath: /etc/compat}
    {{- if $root.Values.secure }}
    - {name: tls, mountPath: /run/tls}
    - {name: passwords, mountPath: /run/secrets}
    {{- end }}
{{- end -}}

{{- define "compat.commandPod" -}}
{{ include "compat.pod" . }}
restartPolicy: Never
volumes:
  - {name: config, configMap: {name: {{ include "compat.name" . }}}}
  {{- if .Values.secure }}
  - {name: tls, secret: {secretName: {{ include "compat.secret" (list . "tls") | quote }}}}
  - {name: passwords, secret: {secretName: {{ include "compat.secret" (list . "passwords") | quote }}}}
  {{- end }}
{{- end -}}

{{/* A hook that runs commands in order. The argument is (list ROOT NAME EVENTS STEPS), and a step is (list NAME ARGUMENTS). */}}
{{- define "compat.hook" -}}
{{- $root := first . -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "compat.name" $root }}-{{ index . 1 }}
  labels:
    {{- include "compat.labels" $root | nindent 4 }}
  annotations:
    helm.sh/hook: {{ index . 2 }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  {{- /* A rollout can interrupt a command. Each one continues when it runs again. */}}
  backoffLimit: 2
  template:
    metadata:
      labels:
        {{- include "compat.labels" $root | nindent 8 }}
    spec:
      {{- include "compat.commandPod" $root | nindent 6 }}
      {{- with initial (last .) }}
      initContainers:
        {{- range . }}
        {{- include "compat.command" (prepend . $root) | nindent 8 }}
        {{- end }}
      {{- end }}
      containers:
        {{- include "compat.command" (prepend (last (last .)) $root) | nindent 8 }}
{{- end -}}
