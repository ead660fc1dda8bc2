# The image of a node for compose-registry.yml, built from an unpacked package. It needs neither the sources nor Maven.
ARG JRE_IMAGE=eclipse-temurin:25-jre

FROM ${JRE_IMAGE} AS node
ENV LC_ALL=C.UTF-8
WORKDIR /opt/registry
COPY LICENSE NOTICE ./
COPY bin/ cluster-config/docker/bin/ bin/
COPY lib/ lib/
# COPY keeps the modes that the user's umask gave, but the node runs as another user.
RUN chmod -R a+rX,go-w . \
    && echo 'registry:x:10001:10001:service registry:/nonexistent:/usr/sbin/nologin' >> /etc/passwd \
    && echo 'registry:x:10001:' >> /etc/group \
    && ln -s /opt/registry/bin/registryctl /usr/local/bin/registryctl \
    && mkdir -p -m 700 /var/lib/registry && chown 10001:10001 /var/lib/registry
# Create the class archive at build time, because the container's file system is read-only.
RUN bin/class-archive node && rm -rf /tmp/hsperfdata_*
USER 10001:10001
VOLUME /var/lib/registry
ENTRYPOINT ["/opt/registry/bin/registry-node", "--config"]
CMD ["/etc/registry/node.yaml"]
