# Adjust the thresholds and durations to your traffic.
groups:
  - name: kafka-alerts
    rules:
      # The metrics that end in _sum are absent while one partition's lag is unknown, so these alerts add up the known lags.
      - alert: KafkaConsumerGroupLag
        expr: sum by (job, consumergroup, topic) (kafka_consumergroup_lag) > 1000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.consumergroup }} is {{ $value }} records behind in {{ $labels.topic }}."

      - alert: KafkaShareGroupLag
        expr: sum by (job, consumergroup, topic) (kafka_sharegroup_lag) > 1000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Share group {{ $labels.consumergroup }} has {{ $value }} unfinished records in {{ $labels.topic }}."

      - alert: KafkaDeadLetters
        expr: sum by (job) (increase(kafka_server_sharegroupmetrics_deadletterqueuerecordcount_count[10m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Share groups have written dead letters in the last 10 minutes."

      - alert: KafkaDeadLetterWritesFail
        expr: sum by (job) (increase(kafka_server_sharegroupmetrics_deadletterqueuefailedproducerequestspersec_count[2m])) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Dead letters cannot be written. The broker's log has the reason."

      - alert: KafkaPartitionsOffline
        expr: count by (job, topic) (kafka_topic_partition_leader == -1)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions of {{ $labels.topic }} have no leader."

      - alert: KafkaPartitionsBelowMinIsr
        expr: sum by (job, topic) (kafka_cluster_partition_underminisr) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions of {{ $labels.topic }} reject writes with acks=all."

      # A node that is unregistered and no longer scraped raises only this alert.
      - alert: KafkaPartitionsUnderReplicated
        expr: sum by (job) (kafka_server_replicamanager_underreplicatedpartitions) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} partitions lack an in-sync replica. compat cluster health has the remedy."

      # Without a controller the metadata does not change, so the partition alerts may stay silent.
      - alert: KafkaNoActiveController
        expr: sum by (job) (kafka_controller_kafkacontroller_activecontrollercount) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The cluster has no active controller, so it cannot elect leaders."

      - alert: KafkaNodeDown
        expr: up{job=~"kafka.*"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}."

      - alert: KafkaDiskAlmostFull
        expr: kafka_log_logmanager_logdirectory_usable_bytes / kafka_log_logmanager_logdirectory_total_bytes < 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A log directory of {{ $labels.instance }} has {{ $value | humanizePercentage }} of free space."

      - alert: KafkaCertificateExpires
        expr: min by (job, instance) (kafka_server_listener_certificate_expiry_timestamp_seconds) - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "A certificate of {{ $labels.instance }} expires within 14 days."

      - alert: KafkaLoginsFail
        expr: sum by (job, listener) (increase(kafka_server_socket_server_metrics_failed_authentication_total[10m])) > 10
        labels: {severity: warning}
        annotations:
          summary: "Logins keep failing on {{ $labels.listener }}. The brokers' logs have the addresses and reasons."
