{{- $name := include "compat.name" . -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels:
    {{- include "compat.labels" . | nindent 4 }}
spec:
  selector:
    {{- include "compat.selector" . | nindent 4 }}
  ports:
    - {name: kafka, port: 9092}
    {{- if .Values.schemaRegistry.enabled }}
    - {name: registry, port: 8081}
    {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-nodes
  labels:
    {{- include "compat.labels" . | nindent 4 }}
spec:
  clusterIP: None
  {{- /* No pod is ready before it has found the others. */}}
  publishNotReadyAddresses: true
  selector:
    {{- include "compat.selector" . | nindent 4 }}
  ports:
    - {name: kafka, port: 9092}
    - {name: controller, port: 9093}
    - {name: metrics, port: 9404}
{{- if .Values.external.type }}
{{- range $index := until (int .Values.replicas) }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-{{ $index }}-external
  labels:
    {{- include "compat.labels" $ | nindent 4 }}
  annotations: {{ toJson $.Values.external.annotations }}
spec:
  type: {{ $.Values.external.type }}
  {{- /* A pod that still copies some partitions already leads others. */}}
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: {{ $name }}-{{ $index }}
  ports:
    - name: kafka
      port: 9092
      targetPort: 9095
      {{- if eq $.Values.external.type "NodePort" }}
      nodePort: {{ add $.Values.external.firstNodePort $index }}
      {{- end }}
{{- end }}
{{- end }}
