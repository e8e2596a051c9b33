{{- if gt (int .Values.replicas) 1 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "compat.name" . }}
  labels:
    {{- include "compat.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "compat.selector" . | nindent 6 }}
{{- end }}
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "compat.name" . }}
  labels:
    {{- include "compat.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "compat.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 9092}, {port: 9095}, {port: 8081}, {port: 9404}]
    - ports: [{port: 9093}]
      from:
        - podSelector:
            matchLabels:
              {{- include "compat.selector" . | nindent 14 }}
{{- end }}
