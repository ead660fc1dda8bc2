# The images of the registry. The context is the checkout: docker build -f cluster-config/docker/Dockerfile .
#
#   node       a node, and registryctl (the default)
#   agent      registryctl agent, for the files in /etc/registry/agent; run it with --init, which reaps what commands leave
#   example    the example services
#
# Built from the sources with Maven: a clean clone is enough. With the build argument PREBUILT=1 they take what
# `mvn -Dquick package` has left in the checkout; BUILD_IMAGE may then be the runtime image, and nothing is downloaded.
# One way for both, since the engine's old builder runs through all stages, needed or not.

# Debian or Ubuntu with a JRE of release 17 or later on the PATH; the scripts need bash, and openssl where TLS is required.
ARG JRE_IMAGE=eclipse-temurin:25-jre
# Any JDK of release 17 or later with Maven: the class files are for 17 all the same.
ARG BUILD_IMAGE=maven:3.9-eclipse-temurin-25

FROM ${BUILD_IMAGE} AS build
ARG PREBUILT=
WORKDIR /src
COPY . .
RUN [ -n "$PREBUILT" ] \
    || mvn -q -B -Dquick -pl registry-node,registry-cli,registry-client/examples -am package

# What all images have: a user, and the layout of a checkout, so that its scripts work here too.
FROM ${JRE_IMAGE} AS runtime
RUN echo 'registry:x:10001:10001:service registry:/nonexistent:/usr/sbin/nologin' >> /etc/passwd \
    && echo 'registry:x:10001:' >> /etc/group
WORKDIR /opt/registry
COPY LICENSE NOTICE ./
# So that Java can read and write names of files with umlauts, whatever the base image sets.
ENV LC_ALL=C.UTF-8

FROM runtime AS example
COPY registry-client/examples/bin/example registry-client/examples/bin/example
COPY --from=build /src/registry-client/examples/target/dist/ registry-client/examples/target/dist/
ENV EXAMPLE_NO_BUILD=1
USER 10001:10001
ENTRYPOINT ["/opt/registry/registry-client/examples/bin/example"]

FROM runtime AS registryctl
COPY registry-node/bin/ registry-node/bin/
COPY registry-cli/bin/registryctl registry-cli/bin/registryctl
COPY --from=build /src/registry-cli/target/dist/ registry-cli/target/dist/
# A container may not be able to write a class archive, so the image has it.
RUN ln -s /opt/registry/registry-cli/bin/registryctl /usr/local/bin/registryctl \
    && [ -n "$(registry-node/bin/class-archive registryctl)" ] && rm -rf /tmp/hsperfdata_*

FROM registryctl AS agent
RUN mkdir -p /etc/registry/agent
USER 10001:10001
ENTRYPOINT ["registryctl", "agent"]
CMD ["--config", "/etc/registry/agent"]

FROM registryctl AS node
COPY cluster-config/docker/bin/ bin/
COPY cluster-config/docker/single.yaml /etc/registry/node.yaml
COPY --from=build /src/registry-node/target/dist/ registry-node/target/dist/
# The archive comes from a real run of three nodes, which also shows that the image works.
RUN mkdir -p -m 700 /var/lib/registry && chown 10001:10001 /var/lib/registry \
    && [ -n "$(registry-node/bin/class-archive node)" ] && rm -rf /tmp/hsperfdata_*
# By its number: Kubernetes cannot tell whether a name is root.
USER 10001:10001
# Nothing else is written but /tmp: the root file system may be read-only.
VOLUME /var/lib/registry
EXPOSE 7401 7501 7601 7701
HEALTHCHECK --interval=5s --timeout=3s --start-period=60s --retries=3 CMD ["/opt/registry/bin/ready"]
# The launcher becomes Java, as process 1: it gets SIGTERM, and its exit code is the container's.
ENTRYPOINT ["/opt/registry/registry-node/bin/registry-node", "--config"]
CMD ["/etc/registry/node.yaml"]
