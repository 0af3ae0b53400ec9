# The image of a Raftly node: docker build -f docker/Dockerfile -t raftly .
#
# The base can be any Debian 12 image: --build-arg BASE=my-registry/debian:12-slim
ARG BASE=debian:12-slim

FROM ${BASE} AS build
WORKDIR /src
# Install the packages in a separate layer, which is rebuilt only when deps.sh changes.
COPY tools/deps.sh tools/
RUN tools/deps.sh server && rm -rf /var/lib/apt/lists/*
COPY . .
# The most compilers that run at once, if the memory allows it. The default is one per processor.
ARG JOBS=
# The dashboard comes from the committed folder web/dist, so the build needs no Node.js.
RUN cmake --preset release \
 && cmake --build build/release --parallel "$(tools/compilers.sh "$JOBS")" \
      --target raftly-server raftly-client raftly-sim raftly-lab \
 && mkdir -p /out/bin && cd build/release/bin \
 && for binary in raftly-server raftly-client raftly-sim raftly-lab; do strip -o /out/bin/$binary $binary; done
# List the runtime packages for the final image: the shared libraries that the binaries use, and curl for pod.sh.
RUN { for library in $(ldd /out/bin/raftly-* | awk '$2 == "=>" { print $1 }' | sort -u); do dpkg-query -S "*/$library"; done; echo curl; } \
  | sed 's/:.*//' | sort -u >/out/packages
# COPY keeps the modes of the checkout. After a clone with a umask of 077, the user of the image could not read the files.
RUN install -m 0755 docker/kubernetes/pod.sh /out/bin/ && install -D -m 0644 -t /out/doc LICENSE THIRD_PARTY_NOTICES

FROM ${BASE}
COPY --from=build /out/packages /usr/local/share/raftly/packages
RUN apt-get -q update \
 && DEBIAN_FRONTEND=noninteractive xargs -a /usr/local/share/raftly/packages apt-get -q install -y --no-install-recommends \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/archives/*.deb \
 && groupadd --gid 10001 raftly \
 && useradd --uid 10001 --gid raftly --home-dir /data --no-create-home --shell /usr/sbin/nologin raftly \
 && install -d -o raftly -g raftly -m 0700 /data
COPY --from=build /out/bin/ /usr/local/bin/
COPY --from=build /out/doc/ /usr/local/share/doc/raftly/
ARG VERSION=unknown
ARG REVISION=unknown
LABEL org.opencontainers.image.title="raftly" \
      org.opencontainers.image.description="A Raft key-value server and failure lab" \
      org.opencontainers.image.licenses="MIT" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.revision="${REVISION}"
# With a numeric user id Kubernetes can verify that the container does not run as root.
USER 10001:10001
# A new volume inherits the owner of /data, so the server can write to it.
VOLUME /data
WORKDIR /data
# Listen on all interfaces of the container, so that published ports work.
ENV RAFTLY_GRPC_ADDR=:7001 RAFTLY_HTTP_ADDR=:8001 RAFTLY_DATA_DIR=/data
EXPOSE 7001 8001
# Checks only that the server responds, not that it has a leader: restarting an isolated node would not help.
HEALTHCHECK --interval=5s --timeout=3s --start-period=30s --retries=3 \
  CMD raftly-server -health-check "http://127.0.0.1:${RAFTLY_HTTP_ADDR##*:}/healthz"
ENTRYPOINT ["raftly-server"]
