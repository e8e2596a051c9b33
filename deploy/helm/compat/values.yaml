# 1 is a single broker. 3 or more make a cluster. A release cannot change between the two.
replicas: 1
# How many of a cluster's pods are controllers too: 3 or 5. It is fixed at the installation.
controllers: 3
# Adds TLS, logins and access rules. The user admin may do everything.
secure: false

image:
  registry: ""
  repository: compat
  tag: latest
  digest: ""
  pullPolicy: IfNotPresent
  # Names of Secrets.
  pullSecrets: []

# Broker settings, such as `log.retention.hours: 24`.
config: {}

# Topics, such as `orders: {partitions: 6, configs: {cleanup.policy: compact}}`. A topic that leaves this list stays.
topics: {}

# Users with SCRAM-SHA-512, and with the acls and quotas of a Strimzi KafkaUser. A user that leaves this list is deleted.
#   shop:
#     acls: [{resource: {type: topic, name: orders}, operations: [Read, Write]}]
#     quotas: {producerByteRate: 1048576}
users: {}

# The chart generates the Secrets that you do not name here.
existingSecrets:
  # With the key cluster-secret, of at least 32 random characters.
  cluster: ""
  # With one key for admin and for each user. The value is the password. That of admin has no quote or backslash.
  passwords: ""
  # With tls.crt, tls.key and ca.crt. cert-manager creates such a Secret.
  tls: ""

schemaRegistry:
  enabled: true

# Access from outside Kubernetes, through one Service for each pod.
external:
  # "", NodePort or LoadBalancer.
  type: ""
  # The name or address at which clients reach each pod. With NodePort, one entry serves all pods.
  hosts: [localhost]
  # Pod N gets this node port plus N.
  firstNodePort: 30092
  annotations: {}

persistence:
  # Kubernetes does not let an upgrade change these two.
  size: 8Gi
  storageClass: ""
  # Gives the volume to the broker's user, for storage that ignores fsGroup. This needs root and the default image.
  changeOwner: false

resources:
  requests: {cpu: 100m, memory: 128Mi}
  limits: {memory: 256Mi}

# The rate at which replicas move when the cluster grows or shrinks.
throttle: 50MB

networkPolicy:
  enabled: true

# Any ids work. On OpenShift, set all three to null.
podSecurityContext:
  runAsUser: 1654
  runAsGroup: 1654
  fsGroup: 1654

clusterDomain: cluster.local
fullnameOverride: ""
podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
# By default, the pods prefer different nodes.
affinity: {}
