# Meridian's image, for Docker and Podman; see docs/containers.md.
#
#   docker build --file Containerfile --tag meridian .
#
# scripts/image builds it without a registry, and also from ready binaries or a ready package.

# Any image of Debian 12 will do.
ARG BASE=debian:12-slim
# The stage that has the package: compiled, or ready. Its default is where it is used, because buildah
# 1.28 overlooks one given here, and skips that stage.
ARG PACKAGE

FROM ${BASE} AS compiled
# The number of compilers. The default is one for each core.
ARG MERIDIAN_JOBS
COPY . /source
RUN /source/scripts/package --output /package

FROM scratch AS ready
COPY meridian_*.deb /package/

FROM ${PACKAGE:-compiled} AS package

FROM ${BASE}
# The user's number is fixed, because volumes outlive images.
RUN --mount=type=bind,from=package,source=/package,target=/package \
    groupadd --system --gid 999 meridian && \
    useradd --system --uid 999 --gid 999 --home-dir /var/lib/meridian meridian && \
    apt-get update && \
    DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends \
      /package/meridian_*.deb curl tini && \
    apt-get clean && rm -rf /var/lib/apt/lists/* && \
    chmod 755 /etc/meridian && \
    install --directory --owner meridian --group meridian --mode 700 \
      /var/lib/meridian /var/lib/meridian/credentials
COPY packaging/container/meridian-container /usr/local/bin/
COPY packaging/container/one-node.yaml /etc/meridian/topology.yaml
RUN chmod 755 /usr/local/bin/meridian-container && chmod 644 /etc/meridian/topology.yaml

LABEL org.opencontainers.image.title="Meridian" \
      org.opencontainers.image.description="An active-active key-value store for several regions"
# Servers take less CPU with the first of these. Backups need a TMPDIR, also under a read-only root.
ENV GLIBC_TUNABLES=glibc.malloc.tcache_count=16 \
    MERIDIAN_CREDENTIALS=/var/lib/meridian/credentials/admin.keys \
    TMPDIR=/var/lib/meridian \
    PATH=/usr/local/bin:/usr/bin:/bin
USER 999:999
WORKDIR /var/lib/meridian
VOLUME /var/lib/meridian
EXPOSE 6379 7101 26379
HEALTHCHECK --interval=10s --start-period=60s CMD ["meridian-container", "ready"]
# The kernel drops the signals that process 1 does not handle yet, so tini takes that place.
ENTRYPOINT ["tini", "--", "meridian-container"]
CMD []
