# The three nodes of docker-compose.yml, for the `include` section of your own Compose file. See docs/guides/chaos.md.
#
# An included file sees the variables of your project. So this one does not extend docker-compose.yml, which reads common names such
# as PORTS and IMAGE_TAG. That file explains the settings.
x-node: &node
  image: service-registry:${SERVICE_REGISTRY_IMAGE_TAG:-local}
  # n1 builds the image.
  pull_policy: never
  restart: unless-stopped
  stop_grace_period: 31s
  mem_limit: 1g
  pids_limit: 1024
  ulimits: { nofile: 18432 }
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  logging:
    driver: json-file
    options: { max-size: 10m, max-file: "3" }

x-environment: &environment
  REGISTRY_ADDRESSES: n1:7401,n2:7402,n3:7403
  REGISTRY_INSECURE: "true"
  REGISTRY_MEMBERSHIP_ALLOW_BOOTSTRAP: "true"
  REGISTRY_MEMBERSHIP_AUTO_REPLACE: "true"
  REGISTRY_XDS_ENABLED: "true"

x-healthcheck: &healthcheck
  interval: 5s
  timeout: 3s
  start_period: 60s
  retries: 3

services:
  n1:
    <<: *node
    build:
      context: ../..
      dockerfile: cluster-config/docker/Dockerfile
      target: node
      args:
        JRE_IMAGE: ${SERVICE_REGISTRY_JRE_IMAGE:-${JRE_IMAGE:-eclipse-temurin:25-jre}}
        BUILD_IMAGE: ${SERVICE_REGISTRY_BUILD_IMAGE:-${BUILD_IMAGE:-maven:3.10-eclipse-temurin-25}}
        PREBUILT: ${SERVICE_REGISTRY_PREBUILT-${PREBUILT:-}}
        SOURCE_COMMIT: ${SOURCE_COMMIT:-}
    environment: { <<: *environment, REGISTRY_NODE_ID: n1 }
    healthcheck: { <<: *healthcheck, test: [CMD, /opt/registry/bin/ready, "7501"] }
    ports: ["127.0.0.1:${SERVICE_REGISTRY_PORTS:-7}401:7401", "127.0.0.1:${SERVICE_REGISTRY_PORTS:-7}501:7501"]
    volumes: ["./${SERVICE_REGISTRY_CLUSTER:-three}.yaml:/etc/registry/node.yaml:ro,z", "n1:/var/lib/registry"]

  n2:
    <<: *node
    environment: { <<: *environment, REGISTRY_NODE_ID: n2 }
    healthcheck: { <<: *healthcheck, test: [CMD, /opt/registry/bin/ready, "7502"] }
    ports: ["127.0.0.1:${SERVICE_REGISTRY_PORTS:-7}402:7402", "127.0.0.1:${SERVICE_REGISTRY_PORTS:-7}502:7502"]
    volumes: ["./${SERVICE_REGISTRY_CLUSTER:-three}.yaml:/etc/registry/node.yaml:ro,z", "n2:/var/lib/registry"]

  n3:
    <<: *node
    environment: { <<: *environment, REGISTRY_NODE_ID: n3 }
    healthcheck: { <<: *healthcheck, test: [CMD, /opt/registry/bin/ready, "7503"] }
    ports: ["127.0.0.1:${SERVICE_REGISTRY_PORTS:-7}403:7403", "127.0.0.1:${SERVICE_REGISTRY_PORTS:-7}503:7503"]
    volumes: ["./${SERVICE_REGISTRY_CLUSTER:-three}.yaml:/etc/registry/node.yaml:ro,z", "n3:/var/lib/registry"]

volumes:
  n1:
  n2:
  n3:
