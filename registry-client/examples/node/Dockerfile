# The image of the example service "status". Build it from the root of the checkout, as docker-compose.yml does.
ARG NODEJS_IMAGE=node:26-slim

FROM ${NODEJS_IMAGE}
WORKDIR /opt/client
COPY registry-client/node/ node/
COPY registry-client/examples/node/status.mjs examples/node/
# COPY keeps the modes that the checkout's umask gave.
RUN chmod -R a+rX /opt/client
# The user of the registry's images, which owns the token file.
USER 10001:10001
ENTRYPOINT ["node", "examples/node/status.mjs"]
