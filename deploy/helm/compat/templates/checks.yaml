{{- $name := include "compat.name" . -}}
{{- $replicas := int .Values.replicas -}}
{{- $voters := include "compat.voters" . -}}
{{- if lt $replicas (int $voters) -}}
{{- fail (printf "replicas must be 1, or at least the %s controllers." $voters) -}}
{{- end -}}

{{- $votersBefore := lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-state" $name) | dig "data" "controllers" $voters -}}
{{- if ne $votersBefore $voters -}}
{{- fail (printf "The volumes of %s belong to a cluster with %s controller(s), and these values give it %s. Move the data to a new release with compat save and compat restore. To start empty, uninstall this release, and delete its claims and the ConfigMap %s-state." $name $votersBefore $voters $name) -}}
{{- end -}}

{{- $protocol := include "compat.protocol" . -}}
{{- $protocolBefore := lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "metadata" "annotations" "compat/protocol" $protocol -}}
{{- if and (gt $replicas 1) (ne $protocolBefore $protocol) -}}
{{- fail "A rollout cannot change secure, because the new pods could not reach the old ones. Uninstall the release, and install it again. Its volumes stay." -}}
{{- end -}}

{{- if and .Values.users (not .Values.secure) -}}
{{- fail "users needs secure=true. Without it, any client may do everything." -}}
{{- end -}}
{{- range list "admin" "compat-node" -}}
{{- if hasKey $.Values.users . -}}
{{- fail (printf "users cannot declare %s, which is built in. Choose another name." .) -}}
{{- end -}}
{{- end -}}

{{- range list "node.id" "broker.id" "cluster.id" "process.roles" "controller.quorum.voters" "listeners" "advertised.listeners" "listener.security.protocol.map" "log.dirs" "log.dir" "metrics.port" -}}
{{- if hasKey $.Values.config . -}}
{{- fail (printf "config cannot set %s, because the chart does. Remove it." .) -}}
{{- end -}}
{{- end -}}

{{- with .Values.external -}}
{{- $sharesHost := and (eq .type "NodePort") (eq (len .hosts) 1) -}}
{{- if and .type (not $sharesHost) (lt (len .hosts) $replicas) -}}
{{- fail (printf "external.hosts needs one name for each of the %d pods." $replicas) -}}
{{- end -}}
{{- end -}}
