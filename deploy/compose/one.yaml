# One broker. Clients on this machine connect to localhost:9092, and other services to kafka:19092.
name: compat

services:
  kafka:
    image: compat
    restart: unless-stopped
    ports: ["127.0.0.1:9092:9092", "127.0.0.1:8081:8081"]
    volumes: ["data:/var/lib/compat"]
    environment:
      KAFKA_LISTENERS: INTERNAL://:19092,HOST://:9092
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka:19092,HOST://localhost:9092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INTERNAL:PLAINTEXT,HOST:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
      KAFKA_SCHEMA_REGISTRY_LISTENERS: http://:8081
    healthcheck: {interval: 2s, retries: 45}

volumes:
  data:
