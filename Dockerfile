# syntax=docker/dockerfile:1

# Debian or Ubuntu, with the C library and OpenSSL.
ARG BASE=mcr.microsoft.com/dotnet/runtime-deps:10.0-noble
ARG MINIMAL_BASE=mcr.microsoft.com/dotnet/runtime-deps:10.0-noble-chiseled
# `compiled` builds the binary from the sources. `released` takes it from the folder in `--build-context release=FOLDER`.
ARG BINARY=compiled

# Compiled on the machine's own architecture for the image's, so this stage needs no emulation.
FROM --platform=$BUILDPLATFORM mcr.microsoft.com/dotnet/sdk:10.0-noble AS compiled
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
    && install --directory --mode=777 /data/compat /data/kafka/data
# Kafka's names for the tools. The binary may be for another architecture, so a build for this machine creates the links.
RUN dotnet run --project src/Server --configuration Release -- links /links --target /app/compat \
    && ln -s /app/compat /links/compat

FROM $BASE AS released
COPY --from=release --chmod=755 compat /app/compat
RUN /app/compat links /links && ln -s /app/compat /links/compat && install --directory --mode=777 /data/compat /data/kafka/data

FROM $BINARY AS binary

# The C library and nothing else: no shell, no package manager. `docker build --target minimal`.
FROM $MINIMAL_BASE AS minimal
COPY --from=binary /app/compat /app/compat
COPY --from=binary /links/ /usr/local/bin/
COPY --from=binary /links/ /opt/kafka/bin/
COPY LICENSE src/Server/THIRD-PARTY-NOTICES.txt /usr/share/doc/compat/
# A new volume takes its owner and mode from the image. Aspire mounts one at /var/lib/kafka/data, where Kafka's images have their data.
COPY --from=binary --chown=1654:1654 /data/ /var/lib/
USER 1654
ENV DOTNET_RUNNING_IN_CONTAINER=true KAFKA_LOG_DIRS=/var/lib/compat KAFKA_METRICS_PORT=9404
VOLUME /var/lib/compat
EXPOSE 9092 9404
HEALTHCHECK --interval=10s --timeout=3s --start-period=5s --retries=3 CMD ["/app/compat", "--health"]
ENTRYPOINT ["/app/compat"]

# What health checks and scripts call in the replaced images. BusyBox supplies the rarer commands.
FROM $BASE AS system
RUN packages="busybox ca-certificates curl libgssapi-krb5-2 netcat-openbsd openssl procps" \
    && if ! dpkg --status $packages >/dev/null 2>&1; then \
        apt-get update && apt-get install --yes --no-install-recommends $packages && apt-get clean && rm -rf /var/lib/apt/lists/*; \
    fi

FROM system AS full
COPY --from=binary /app/compat /app/compat
COPY LICENSE src/Server/THIRD-PARTY-NOTICES.txt /usr/share/doc/compat/
COPY docker/ /usr/lib/compat/
RUN bash /usr/lib/compat/install
# The broker starts as root to take over its volume, and then changes its user. The group tells it that no file has asked for root.
USER 0:1654
ENV COMPAT_IMAGE=1 DOTNET_RUNNING_IN_CONTAINER=true KAFKA_METRICS_PORT=9404 KAFKA_HOME=/opt/kafka
# Compose passes an anonymous volume on to the next container only if the image declares it.
VOLUME /var/lib/compat
EXPOSE 9092 9404
# Each check costs the engine far more than the idle broker uses. A file's own check inherits these options, so they allow the same 90 s as
# Docker's defaults, and there is no start period.
HEALTHCHECK --interval=10s --retries=9 CMD ["/usr/lib/compat/health"]
ENTRYPOINT ["/usr/lib/compat/entrypoint"]

# An earlier name of the default image.
FROM full AS testcontainers

FROM full
