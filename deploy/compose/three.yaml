# Three brokers. Clients on this machine connect to localhost:9092 to 9094, and other services to kafka1:19092.
name: compat

x-node: &node
  image: compat
  restart: unless-stopped
  stop_grace_period: 1m
  healthcheck: {interval: 2s, retries: 45}

x-settings: &settings
  CLUSTER_ID: ThreeBrokersOfComposeA
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka1:9093,2@kafka2:9093,3@kafka3:9093
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_LISTENERS: INTERNAL://:19092,HOST://:9092,CONTROLLER://:9093
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INTERNAL:PLAINTEXT,HOST:PLAINTEXT,CONTROLLER:PLAINTEXT
  KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
  KAFKA_SCHEMA_REGISTRY_LISTENERS: http://:8081

services:
  kafka1:
    <<: *node
    ports: ["127.0.0.1:9092:9092", "127.0.0.1:8081:8081"]
    volumes: ["data1:/var/lib/compat"]
    environment:
      <<: *settings
      KAFKA_NODE_ID: 1
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka1:19092,HOST://localhost:9092

  kafka2:
    <<: *node
    ports: ["127.0.0.1:9093:9092", "127.0.0.1:8082:8081"]
    volumes: ["data2:/var/lib/compat"]
    environment:
      <<: *settings
      KAFKA_NODE_ID: 2
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka2:19092,HOST://localhost:9093

  kafka3:
    <<: *node
    ports: ["127.0.0.1:9094:9092", "127.0.0.1:8083:8081"]
    volumes: ["data3:/var/lib/compat"]
    environment:
      <<: *settings
      KAFKA_NODE_ID: 3
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka3:19092,HOST://localhost:9094

volumes:
  data1:
  data2:
  data3:
