# The registry's container images. Build from the root of the checkout: docker build -f cluster-config/docker/Dockerfile
# .
#
#   node       a node, and registryctl (the default)
#   agent      registryctl agent, for the files in /etc/registry/agent
#   example    the example services
#
# By default the jars are built from source with Maven, so a clean clone is enough. With the build argument PREBUILT=1,
# the jars from `mvn -Dquick package` in the checkout are used; BUILD_IMAGE may then be the runtime image, and nothing
# is downloaded. Both modes share one build stage, because Docker's legacy builder runs even unused stages.

# Debian or Ubuntu with a JRE of release 25 or later on the PATH; the scripts need bash, and openssl where TLS is required.
ARG JRE_IMAGE=eclipse-temurin:25-jre
# Any JDK of release 25 or later with Maven 3.10 or later.
ARG BUILD_IMAGE=maven:3.10-eclipse-temurin-25

FROM ${BUILD_IMAGE} AS build
ARG PREBUILT=
# Needed only if the context is neither a clone nor a source archive, such as a linked Git worktree.
ARG SOURCE_COMMIT=
WORKDIR /src
COPY . .
RUN [ -n "$PREBUILT" ] \
    || mvn -q -B -Dquick -pl registry-node,registry-cli,registry-client/examples -am package
# COPY keeps the modes that the checkout's umask gave, but the images run as another user. So they copy only from this stage.
RUN chmod -R a+rX,go-w LICENSE NOTICE cluster-config/docker \
    && find . -type d \( -name bin -o -name dist \) -prune -exec chmod -R a+rX,go-w {} +

# The base of all images: a non-root user, and the directory layout of a checkout, so that the launchers work unchanged.
FROM ${JRE_IMAGE} AS runtime
RUN echo 'registry:x:10001:10001:service registry:/nonexistent:/usr/sbin/nologin' >> /etc/passwd \
    && echo 'registry:x:10001:' >> /etc/group
WORKDIR /opt/registry
COPY --from=build /src/LICENSE /src/NOTICE ./
# Lets Java handle non-ASCII file names, regardless of the base image's locale.
ENV LC_ALL=C.UTF-8

FROM runtime AS example
COPY --from=build /src/registry-client/examples/bin/example registry-client/examples/bin/example
COPY --from=build /src/registry-client/examples/target/dist/ registry-client/examples/target/dist/
ENV EXAMPLE_NO_BUILD=1
USER 10001:10001
ENTRYPOINT ["/opt/registry/registry-client/examples/bin/example"]

FROM runtime AS registryctl
COPY --from=build /src/registry-node/bin/ registry-node/bin/
COPY --from=build /src/registry-cli/bin/ registry-cli/bin/
COPY --from=build /src/registry-cli/target/dist/ registry-cli/target/dist/
# Create the class archive at build time, because a container's file system may be read-only.
RUN ln -s /opt/registry/registry-cli/bin/registryctl /usr/local/bin/registryctl \
    && [ -n "$(registry-node/bin/class-archive registryctl)" ] && rm -rf /tmp/hsperfdata_*

FROM registryctl AS agent
RUN mkdir -p /etc/registry/agent
USER 10001:10001
ENTRYPOINT ["registryctl", "agent"]
CMD ["--config", "/etc/registry/agent"]

FROM registryctl AS node
COPY --from=build /src/cluster-config/docker/bin/ bin/
COPY --from=build /src/cluster-config/docker/single.yaml /etc/registry/node.yaml
COPY --from=build /src/registry-node/target/dist/ registry-node/target/dist/
# Creating the class archive runs three real nodes, which also verifies that the image works.
RUN mkdir -p -m 700 /var/lib/registry && chown 10001:10001 /var/lib/registry \
    && [ -n "$(registry-node/bin/class-archive node)" ] && rm -rf /tmp/hsperfdata_*
# A numeric id, because Kubernetes cannot verify runAsNonRoot for a user name.
USER 10001:10001
# The node writes only to this volume and /tmp, so the root file system may be read-only.
VOLUME /var/lib/registry
EXPOSE 7401 7501
HEALTHCHECK --interval=5s --timeout=3s --start-period=60s --retries=3 CMD ["/opt/registry/bin/ready"]
# The launcher execs Java as PID 1, so the JVM receives SIGTERM and its exit code is the container's.
ENTRYPOINT ["/opt/registry/registry-node/bin/registry-node", "--config"]
CMD ["/etc/registry/node.yaml"]
