apiVersion: v2
name: compat
description: A Kafka-compatible broker or cluster for development and staging
type: application
version: 0.1.0
# The pods take their node id from the label apps.kubernetes.io/pod-index.
kubeVersion: ">=1.28.0-0"
