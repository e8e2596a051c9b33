{{- $replicas := int .Values.replicas }}
{{- $before := include "compat.replicasBefore" . | int }}
{{- $health := list "health" (list "cluster" "health" "--wait" "600" "--brokers" (toString $replicas)) }}
{{- $balance := list "balance" (list "cluster" "balance" "--throttle" .Values.throttle) }}
{{- $remove := list "remove" (list "cluster" "remove" "--above" (sub $replicas 1 | toString) "--throttle" .Values.throttle) }}

{{- $apply := list "apply" "/etc/compat/declarations.yaml" "--throttle" .Values.throttle }}
{{- $removedUsers := list }}
{{- range include "compat.knownUsers" . | fromJsonArray }}
{{- if not (hasKey $.Values.users .) }}
{{- $removedUsers = concat $removedUsers (list "--delete-user" .) }}
{{- end }}
{{- end }}

{{- $steps := list $health }}
{{- if and .Release.IsUpgrade (gt $before $replicas) }}
---
{{ include "compat.hook" (list . "shrink" "pre-upgrade" (list $remove)) }}
{{- /* A pod that restarts before its deletion registers again. */}}
{{- $steps = prepend $steps $remove }}
{{- else if and .Release.IsUpgrade (lt $before $replicas) }}
{{- $steps = append $steps $balance }}
{{- end }}
{{- if or .Values.topics .Values.users $removedUsers }}
{{- $steps = append $steps (list "apply" (concat $apply $removedUsers)) }}
{{- end }}
{{- if gt (len $steps) 1 }}
---
{{ include "compat.hook" (list . "apply" "post-install,post-upgrade,post-rollback" $steps) }}
{{- end }}

{{- /* A rollback runs the hooks of the earlier revision, which cannot know how far the cluster has grown since. */}}
{{- if gt $replicas 1 }}
---
{{ include "compat.hook" (list . "rollback" "pre-rollback" (list $remove)) }}
{{- end }}
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "compat.name" . }}-test
  labels:
    {{- include "compat.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: test
spec:
  {{- include "compat.commandPod" . | nindent 2 }}
  containers:
    {{- include "compat.command" (list . "health" (list "cluster" "health" "--wait" "120" "--brokers" (toString $replicas))) | nindent 4 }}
