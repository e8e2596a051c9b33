# Monitors `compat --brokers 3 --override metrics.port=9404`. See "Monitor a cluster" in docs/guides/OPERATIONS.md.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - cluster.yml
  - alerts.yml

scrape_configs:
  # Use one job for each cluster, with a name that begins with "kafka".
  - job_name: kafka
    static_configs:
      # List the metrics port of every node, including dedicated controllers.
      - targets: [localhost:9404, localhost:9405, localhost:9406]
    metric_relabel_configs:
      # Dashboards expect these metrics from one exporter per cluster. The nodes' series get a prefix, and cluster.yml combines them.
      - source_labels: [__name__]
        regex: (kafka_(?:topic_partition.*|consumergroup_.*|sharegroup_.*|brokers|broker_info))
        target_label: __name__
        replacement: node:$1
