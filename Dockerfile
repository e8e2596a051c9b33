# syntax=docker/dockerfile:1

# Compiled on the machine's own architecture for the image's: `docker build --platform linux/arm64` needs no emulation for it.
FROM --platform=$BUILDPLATFORM mcr.microsoft.com/dotnet/sdk:10.0-noble AS build
ARG BUILDARCH
ARG TARGETARCH
# The native binary needs the platform's linker, and a C library for it.
RUN case "$BUILDARCH-$TARGETARCH" in \
        amd64-arm64) cross="gcc-aarch64-linux-gnu libc6-dev-arm64-cross" ;; \
        arm64-amd64) cross="gcc-x86-64-linux-gnu libc6-dev-amd64-cross" ;; \
    esac \
    && apt-get update \
    && apt-get install --yes --no-install-recommends clang $cross \
    && rm -rf /var/lib/apt/lists/*
WORKDIR /source
COPY global.json Directory.Build.props Directory.Packages.props .editorconfig ./
COPY src/ src/
# PublishAot stands in the server's project file: on the command line it would reach the source generator and break it.
RUN dotnet publish src/Server --configuration Release --output /app --runtime "linux-$(echo "$TARGETARCH" | sed s/amd64/x64/)" \
    && mkdir /data
# Kafka's names for the tools. The binary may be for another architecture, so a build for this machine creates the links.
RUN dotnet run --project src/Server --configuration Release --property:Precompile=false -- links /links --target /usr/local/bin/compat \
    && mkdir /program && ln -s /app/compat /program/compat

# For Testcontainers, whose Kafka modules start a script in the container: `docker build --target testcontainers`.
FROM mcr.microsoft.com/dotnet/runtime-deps:10.0-noble AS testcontainers
COPY --from=build /app/compat /usr/local/bin/compat
COPY --from=build /links/ /usr/local/bin/
COPY --from=build /links/ /opt/kafka/bin/
COPY LICENSE src/Server/THIRD-PARTY-NOTICES.txt /usr/share/doc/compat/
COPY --chmod=755 docker/run /etc/kafka/docker/run
COPY --chmod=755 docker/run /etc/confluent/docker/run
COPY --from=build --chown=$APP_UID:$APP_UID /data /var/lib/kafka/data
USER $APP_UID
ENV KAFKA_LOG_DIRS=/tmp/compat KAFKA_METRICS_PORT=9404
EXPOSE 9092 9404
CMD ["/etc/kafka/docker/run"]

# The C library and nothing else: no shell, no package manager.
FROM mcr.microsoft.com/dotnet/runtime-deps:10.0-noble-chiseled
COPY --from=build /app/compat /app/compat
COPY --from=build /program/ /usr/local/bin/
COPY --from=build /links/ /usr/local/bin/
COPY --from=build /links/ /opt/kafka/bin/
COPY LICENSE src/Server/THIRD-PARTY-NOTICES.txt /usr/share/doc/compat/
COPY --from=build --chown=$APP_UID:$APP_UID /data /var/lib/compat
# Where Kafka's images have their data, and Aspire mounts a volume: an empty one takes its owner from here.
COPY --from=build --chown=$APP_UID:$APP_UID /data /var/lib/kafka/data
USER $APP_UID
ENV KAFKA_LOG_DIRS=/var/lib/compat KAFKA_METRICS_PORT=9404
VOLUME /var/lib/compat
EXPOSE 9092 9404
HEALTHCHECK --interval=10s --timeout=3s --start-period=5s --retries=3 CMD ["/app/compat", "--health"]
ENTRYPOINT ["/app/compat"]
