# Combines the nodes' series into one view of the cluster, under kafka_exporter's names.
# If your targets have other labels that differ between nodes, add them to each `without`.
groups:
  - name: kafka-cluster
    rules:
      # A node that is cut off reports old leaders and ISRs, so metadata comes from the node with the newest copy.
      - record: instance:kafka_metadata_offset:newest
        expr: topk by (job) (1, kafka_server_broker_metadata_metrics_last_applied_record_offset)
      - record: kafka_brokers
        expr: max without (instance, pod, kubernetes_pod_name) (node:kafka_brokers and on (job, instance) instance:kafka_metadata_offset:newest)
        labels: {instance: cluster}
      - record: kafka_broker_info
        expr: max without (instance, pod, kubernetes_pod_name) (node:kafka_broker_info and on (job, instance) instance:kafka_metadata_offset:newest)
        labels: {instance: cluster}
      - record: kafka_topic_partitions
        expr: max without (instance, pod, kubernetes_pod_name) (node:kafka_topic_partitions and on (job, instance) instance:kafka_metadata_offset:newest)
        labels: {instance: cluster}
      - record: kafka_topic_partition_leader
        expr: max without (instance, pod, kubernetes_pod_name) (node:kafka_topic_partition_leader and on (job, instance) instance:kafka_metadata_offset:newest)
        labels: {instance: cluster}
      - record: kafka_topic_partition_leader_is_preferred
        expr: max without (instance, pod, kubernetes_pod_name) (node:kafka_topic_partition_leader_is_preferred and on (job, instance) instance:kafka_metadata_offset:newest)
        labels: {instance: cluster}
      - record: kafka_topic_partition_replicas
        expr: max without (instance, pod, kubernetes_pod_name) (node:kafka_topic_partition_replicas and on (job, instance) instance:kafka_metadata_offset:newest)
        labels: {instance: cluster}
      - record: kafka_topic_partition_in_sync_replica
        expr: max without (instance, pod, kubernetes_pod_name) (node:kafka_topic_partition_in_sync_replica and on (job, instance) instance:kafka_metadata_offset:newest)
        labels: {instance: cluster}
      - record: kafka_topic_partition_under_replicated_partition
        expr: max without (instance, pod, kubernetes_pod_name) (node:kafka_topic_partition_under_replicated_partition and on (job, instance) instance:kafka_metadata_offset:newest)
        labels: {instance: cluster}

      # Each replica reports its offsets, and followers may be behind.
      - record: kafka_topic_partition_current_offset
        expr: max without (instance, pod, kubernetes_pod_name) (node:kafka_topic_partition_current_offset)
        labels: {instance: cluster}
      - record: kafka_topic_partition_oldest_offset
        expr: max without (instance, pod, kubernetes_pod_name) (node:kafka_topic_partition_oldest_offset)
        labels: {instance: cluster}

      # Only its coordinator reports a group, but two nodes may do so while the coordinator moves.
      - record: kafka_consumergroup_members
        expr: max without (instance, pod, kubernetes_pod_name) (node:kafka_consumergroup_members)
        labels: {instance: cluster}
      - record: kafka_consumergroup_current_offset
        expr: max without (instance, pod, kubernetes_pod_name) (node:kafka_consumergroup_current_offset)
        labels: {instance: cluster}
      - record: kafka_consumergroup_current_offset_sum
        expr: max without (instance, pod, kubernetes_pod_name) (node:kafka_consumergroup_current_offset_sum)
        labels: {instance: cluster}
      - record: kafka_consumergroup_lag
        expr: max without (instance, pod, kubernetes_pod_name) (node:kafka_consumergroup_lag)
        labels: {instance: cluster}
      - record: kafka_consumergroup_lag_sum
        expr: max without (instance, pod, kubernetes_pod_name) (node:kafka_consumergroup_lag_sum)
        labels: {instance: cluster}
      - record: kafka_sharegroup_lag
        expr: max without (instance, pod, kubernetes_pod_name) (node:kafka_sharegroup_lag)
        labels: {instance: cluster}
      - record: kafka_sharegroup_lag_sum
        expr: max without (instance, pod, kubernetes_pod_name) (node:kafka_sharegroup_lag_sum)
        labels: {instance: cluster}
