# The image of the example xDS client. Build it from the root of the checkout, as docker-compose.yml does.
ARG NODEJS_IMAGE=node:26-slim

FROM ${NODEJS_IMAGE}
WORKDIR /opt/examples/xds
COPY registry-client/examples/src/main/proto/ ../src/main/proto/
COPY registry-client/examples/xds/ ./
# Packages that are installed in the checkout have been copied. They contain no native code.
RUN [ -d node_modules ] || npm ci --ignore-scripts --no-audit --no-fund
# COPY keeps the modes that the checkout's umask gave.
RUN chmod -R a+rX /opt/examples
# The user of the registry's images, which owns the bootstrap file.
USER 10001:10001
ENTRYPOINT ["node", "client.js"]
