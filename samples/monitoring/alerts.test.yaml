# promtool test rules alerts.test.yaml. It covers the alerts whose cause takes long to arise.
rule_files: [alerts.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'kafka_log_logmanager_logdirectory_usable_bytes{job="kafka",instance="a"}', values: 5x20}
      - {series: 'kafka_log_logmanager_logdirectory_usable_bytes{job="kafka",instance="b"}', values: 50x20}
      - {series: 'kafka_log_logmanager_logdirectory_total_bytes{job="kafka",instance="a"}', values: 100x20}
      - {series: 'kafka_log_logmanager_logdirectory_total_bytes{job="kafka",instance="b"}', values: 100x20}
      # The test's clock starts at 0.
      - {series: 'kafka_server_listener_certificate_expiry_timestamp_seconds{job="kafka",instance="a"}', values: 86400x20}
      - {series: 'kafka_server_listener_certificate_expiry_timestamp_seconds{job="kafka",instance="b"}', values: 8640000x20}
      - {series: 'kafka_server_socket_server_metrics_failed_authentication_total{job="kafka",listener="A"}', values: 0+5x20}
      - {series: 'kafka_server_socket_server_metrics_failed_authentication_total{job="kafka",listener="B"}', values: 500x20}
    promql_expr_test:
      - expr: count by (alertname, instance, listener) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="KafkaDiskAlmostFull",instance="a"}', value: 1}
          - {labels: '{alertname="KafkaCertificateExpires",instance="a"}', value: 1}
          - {labels: '{alertname="KafkaLoginsFail",listener="A"}', value: 1}
