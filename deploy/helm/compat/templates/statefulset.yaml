{{- $name := include "compat.name" . -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels:
    {{- include "compat.labels" . | nindent 4 }}
  annotations:
    compat/protocol: {{ include "compat.protocol" . }}
spec:
  replicas: {{ int .Values.replicas }}
  serviceName: {{ $name }}-nodes
  {{- /* One pod is no majority, so it would never get ready. A rollout still replaces one pod at a time. */}}
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "compat.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- merge (include "compat.selector" . | fromYaml) .Values.podLabels | toYaml | nindent 8 }}
      annotations:
        {{- $checksum := list (include "compat.sharedSettings" .) (omit .Values.external "annotations") | toJson | sha256sum }}
        {{- merge (dict "compat/settings" $checksum) .Values.podAnnotations | toYaml | nindent 8 }}
    spec:
      {{- include "compat.pod" . | nindent 6 }}
      terminationGracePeriodSeconds: 60
      affinity:
        {{- if .Values.affinity }}
        {{- toYaml .Values.affinity | nindent 8 }}
        {{- else }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    {{- include "compat.selector" . | nindent 20 }}
        {{- end }}
      {{- if .Values.persistence.changeOwner }}
      initContainers:
        - name: change-owner
          image: {{ include "compat.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [chown, "{{ int .Values.podSecurityContext.runAsUser }}", /var/lib/compat]
          securityContext: {runAsUser: 0, runAsNonRoot: false}
          volumeMounts:
            - {name: data, mountPath: /var/lib/compat}
      {{- end }}
      containers:
        - name: broker
          {{- include "compat.container" . | nindent 10 }}
          args:
            - --config=/etc/compat/$(POD_INDEX).properties
            {{- if .Values.secure }}
            - --secure
            - --cluster-secret-file=/run/cluster/cluster-secret
            - --certificates=/run/tls
            - --override=listener.security.protocol.map={{ include "compat.protocolMap" . }}
            {{- end }}
          env:
            - name: POD_INDEX
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}
            {{- /* The root of a volume can have lost+found. */}}
            - {name: KAFKA_LOG_DIRS, value: /var/lib/compat/data}
            {{- if .Values.secure }}
            {{- include "compat.adminPassword" . | nindent 12 }}
            - {name: COMPAT_USERS, value: "admin:$(ADMIN_PASSWORD)"}
            {{- end }}
          ports:
            - {name: kafka, containerPort: 9092}
            - {name: controller, containerPort: 9093}
            - {name: metrics, containerPort: 9404}
          readinessProbe:
            httpGet: {path: /health/ready, port: metrics}
            periodSeconds: 1
            timeoutSeconds: 5
            failureThreshold: 5
          livenessProbe:
            httpGet: {path: /health/live, port: metrics}
            timeoutSeconds: 5
            failureThreshold: 6
          volumeMounts:
            - {name: data, mountPath: /var/lib/compat}
            - {name: config, mountPath: /etc/compat}
            - {name: temporary, mountPath: /tmp}
            {{- if .Values.secure }}
            - {name: cluster, mountPath: /run/cluster}
            - {name: tls, mountPath: /run/tls}
            {{- end }}
      volumes:
        - {name: config, configMap: {name: {{ $name }}}}
        - {name: temporary, emptyDir: {}}
        {{- if .Values.secure }}
        - {name: cluster, secret: {secretName: {{ include "compat.secret" (list . "cluster") | quote }}}}
        - {name: tls, secret: {secretName: {{ include "compat.secret" (list . "tls") | quote }}}}
        {{- end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
        annotations:
          {{- /* The template is immutable, so Kubernetes refuses other voters even where the chart cannot look them up. */}}
          compat/controllers: {{ include "compat.voters" . | quote }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ quote .Values.persistence.size }}}
