# Runs a disposable registry in containers on one machine. See docs/operations/deploy.md.
#
#   docker compose up --build                                           three nodes: 127.0.0.1:7401, 7402, 7403
#   docker compose --env-file cluster-config/docker/five.env up --build  five nodes, as a separate project
#   docker compose --env-file cluster-config/docker/federation.env up --build   two linked datacenters, as a separate project
#   docker compose --profile replicas up --build                        plus two read replicas: 127.0.0.1:7406, 7407
#   docker compose --profile demo up --build                            plus example services
#   docker compose --profile mesh up --build                            plus a gRPC client that uses xDS, and a periodic drain
#   docker compose --profile agent up --build                           plus a plain nginx, registered and checked by an agent
#   docker compose --profile observe up --build                         plus Prometheus on 9090, Grafana on 3000
#
# Works with docker compose, and with docker-compose 1.29 or later. The mount option z lets containers read a file under SELinux.
#
#   JRE_IMAGE, BUILD_IMAGE  override the base images; NODEJS_IMAGE does so for the Node.js examples
#   PREBUILT=1              use the jars from `mvn -Dquick package` instead of building with Maven in a container
#   PORTS=17                publish the nodes at 17401, 17501 and so on instead of 7401, 7501
#   CLUSTER=five            the configuration of five nodes; set by five.env, together with the profile

# Only the first service that uses an image builds it, because concurrent builds of the same image name conflict.
x-build: &build
  context: .
  dockerfile: cluster-config/docker/Dockerfile
  args:
    JRE_IMAGE: ${JRE_IMAGE:-eclipse-temurin:25-jre}
    BUILD_IMAGE: ${BUILD_IMAGE:-maven:3.10-eclipse-temurin-25}
    PREBUILT: ${PREBUILT:-}
    SOURCE_COMMIT: ${SOURCE_COMMIT:-}

# Least-privilege settings for containers.
x-confined: &confined
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  logging: &logging
    driver: json-file
    options: { max-size: 10m, max-file: "3" }

x-node: &node
  <<: *confined
  image: service-registry:${IMAGE_TAG:-local}
  # Restart after a crash or a reboot, but not after `stop`. Docker backs off between restarts.
  restart: unless-stopped
  # Longer than the sum of the shutdown timeouts (stop.handoff, stop.drain, stop.leadership, stop.close) plus one second each.
  stop_grace_period: 31s
  # The Java heap may grow to half of this limit. There is no CPU limit, because a leader that is throttled for an
  # election timeout loses its leadership.
  mem_limit: 1g
  pids_limit: 1024
  # Enough file descriptors for 11,400 client connections and 2,048 concurrent health check probes.
  ulimits: { nofile: 18432 }

x-read-replica: &read-replica
  <<: *node
  profiles: [replicas]
  # A replica needs no disk. Without the second mount, Docker would create the volume that the image declares.
  tmpfs: [/tmp, "/var/lib/registry:uid=10001,gid=10001,mode=700"]
  volumes: ["./cluster-config/docker/${CLUSTER:-three}.yaml:/etc/registry/node.yaml:ro,z"]

# Lets registryctl find the nodes, as in `docker compose exec n1 registryctl cluster status`.
x-addresses: &addresses
  REGISTRY_ADDRESSES: n1:7401,n2:7402,n3:7403

x-environment: &environment
  <<: *addresses
  # No TLS and no access control, because the ports are published only on 127.0.0.1. secure.env enables both.
  REGISTRY_INSECURE: "true"
  # The cluster is disposable: if all volumes are empty, the nodes create a new one.
  REGISTRY_MEMBERSHIP_ALLOW_BOOTSTRAP: "true"
  # A node that returns with an empty volume is replaced while a majority of the nodes runs.
  REGISTRY_MEMBERSHIP_AUTO_REPLACE: "true"
  # For the profile mesh. A profile cannot change the settings of the nodes.
  REGISTRY_XDS_ENABLED: "true"

x-healthcheck: &healthcheck
  interval: 5s
  timeout: 3s
  start_period: 60s
  retries: 3

x-example: &example
  <<: *confined
  image: service-registry-example:${IMAGE_TAG:-local}
  profiles: [demo]
  restart: unless-stopped
  mem_limit: 256m
  depends_on: &healthy-nodes
    n1: { condition: service_healthy }
    n2: { condition: service_healthy }
    n3: { condition: service_healthy }

x-registryctl: &registryctl
  <<: *confined
  image: service-registry:${IMAGE_TAG:-local}
  profiles: [mesh]
  mem_limit: 256m
  environment: *addresses
  healthcheck: { disable: true }
  depends_on: *healthy-nodes

services:
  n1:
    <<: *node
    build: { <<: *build, target: node }
    environment: { <<: *environment, REGISTRY_NODE_ID: n1 }
    healthcheck: { <<: *healthcheck, test: [CMD, /opt/registry/bin/ready, "7501"] }
    ports: ["127.0.0.1:${PORTS:-7}401:7401", "127.0.0.1:${PORTS:-7}501:7501"]
    volumes: ["./cluster-config/docker/${CLUSTER:-three}.yaml:/etc/registry/node.yaml:ro,z", "n1:/var/lib/registry"]

  n2:
    <<: *node
    environment: { <<: *environment, REGISTRY_NODE_ID: n2 }
    healthcheck: { <<: *healthcheck, test: [CMD, /opt/registry/bin/ready, "7502"] }
    ports: ["127.0.0.1:${PORTS:-7}402:7402", "127.0.0.1:${PORTS:-7}502:7502"]
    volumes: ["./cluster-config/docker/${CLUSTER:-three}.yaml:/etc/registry/node.yaml:ro,z", "n2:/var/lib/registry"]

  n3:
    <<: *node
    environment: { <<: *environment, REGISTRY_NODE_ID: n3 }
    healthcheck: { <<: *healthcheck, test: [CMD, /opt/registry/bin/ready, "7503"] }
    ports: ["127.0.0.1:${PORTS:-7}403:7403", "127.0.0.1:${PORTS:-7}503:7503"]
    volumes: ["./cluster-config/docker/${CLUSTER:-three}.yaml:/etc/registry/node.yaml:ro,z", "n3:/var/lib/registry"]

  # n4 and n5 do not join an existing three-node cluster, because the member list applies only at bootstrap. Without
  # CLUSTER=five they exit with an error that they are not members.
  n4:
    <<: *node
    profiles: [five]
    environment: { <<: *environment, REGISTRY_NODE_ID: n4 }
    healthcheck: { <<: *healthcheck, test: [CMD, /opt/registry/bin/ready, "7504"] }
    ports: ["127.0.0.1:${PORTS:-7}404:7404", "127.0.0.1:${PORTS:-7}504:7504"]
    volumes: ["./cluster-config/docker/${CLUSTER:-three}.yaml:/etc/registry/node.yaml:ro,z", "n4:/var/lib/registry"]

  n5:
    <<: *node
    profiles: [five]
    environment: { <<: *environment, REGISTRY_NODE_ID: n5 }
    healthcheck: { <<: *healthcheck, test: [CMD, /opt/registry/bin/ready, "7505"] }
    ports: ["127.0.0.1:${PORTS:-7}405:7405", "127.0.0.1:${PORTS:-7}505:7505"]
    volumes: ["./cluster-config/docker/${CLUSTER:-three}.yaml:/etc/registry/node.yaml:ro,z", "n5:/var/lib/registry"]

  r1:
    <<: *read-replica
    environment:
      <<: *environment
      REGISTRY_NODE_ID: r1
      REGISTRY_NODE_ROLE: replica
      REGISTRY_NODE_GRPC_ADDRESS: r1:7406
      REGISTRY_NODE_HTTP_ADDRESS: r1:7506
    healthcheck: { <<: *healthcheck, test: [CMD, /opt/registry/bin/ready, "7506"] }
    ports: ["127.0.0.1:${PORTS:-7}406:7406", "127.0.0.1:${PORTS:-7}506:7506"]

  r2:
    <<: *read-replica
    environment:
      <<: *environment
      REGISTRY_NODE_ID: r2
      REGISTRY_NODE_ROLE: replica
      REGISTRY_NODE_GRPC_ADDRESS: r2:7407
      REGISTRY_NODE_HTTP_ADDRESS: r2:7507
    healthcheck: { <<: *healthcheck, test: [CMD, /opt/registry/bin/ready, "7507"] }
    ports: ["127.0.0.1:${PORTS:-7}407:7407", "127.0.0.1:${PORTS:-7}507:7507"]

  # The short removal delay shortens the chaos fault app-isolate, which lasts until the instance is removed.
  payment-1:
    <<: *example
    profiles: [demo, mesh]
    build: { <<: *build, target: example }
    command: [payment, --id, p1, --host, payment-1, --zone, a, --remove-after, "5", --registry, "n1:7401,n2:7402,n3:7403"]

  payment-2:
    <<: *example
    profiles: [demo, mesh]
    command: [payment, --id, p2, --host, payment-2, --zone, b, --remove-after, "5", --registry, "n1:7401,n2:7402,n3:7403"]

  order:
    <<: *example
    command: [order, --http-port, "8080", --registry, "n1:7401,n2:7402,n3:7403"]
    ports: ["127.0.0.1:${PORTS:-7}480:8080"]

  # A Node.js service with the client library. It registers itself, and lists the instances of payment.
  status:
    <<: *example
    image: service-registry-status:${IMAGE_TAG:-local}
    build:
      context: .
      dockerfile: registry-client/examples/node/Dockerfile
      args:
        NODEJS_IMAGE: ${NODEJS_IMAGE:-node:26-slim}
    environment: { REGISTRY_URLS: "http://n1:7501,http://n2:7502,http://n3:7503" }

  # Runs once at each `up`. The volume is mounted at the only directory of the image that its user owns.
  # The file names one node, because gRPC fails over only within one host name and port, and these nodes differ in their ports.
  xds-bootstrap:
    <<: *registryctl
    entrypoint: [registryctl, xds, bootstrap, --client, node, --address, "n1:7401", --out, /var/lib/registry/bootstrap.json, --force]
    volumes: ["xds:/var/lib/registry"]

  # A Node.js program without any code of the registry. It calls xds:///payment, and prints which instances responded.
  xds-client:
    <<: *confined
    image: service-registry-xds-client:${IMAGE_TAG:-local}
    build:
      context: .
      dockerfile: registry-client/examples/xds/Dockerfile
      args:
        NODEJS_IMAGE: ${NODEJS_IMAGE:-node:26-slim}
    profiles: [mesh]
    restart: unless-stopped
    mem_limit: 256m
    environment: { GRPC_XDS_BOOTSTRAP: /xds/bootstrap.json }
    volumes: ["xds:/xds:ro"]
    depends_on:
      xds-bootstrap: { condition: service_completed_successfully }

  # Drains the instance p1 for 10 s, about every 20 s.
  xds-drain:
    <<: *registryctl
    restart: unless-stopped
    entrypoint: [bash, -c, "trap exit TERM; while :; do sleep 20 & wait; registryctl drain payment p1 --for 10s; done"]

  nginx:
    image: ${NGINX_IMAGE:-nginx:1.28}
    profiles: [agent]
    restart: unless-stopped
    mem_limit: 128m
    security_opt: ["no-new-privileges:true"]
    logging: *logging

  agent:
    <<: *confined
    image: service-registry-agent:${IMAGE_TAG:-local}
    build: { <<: *build, target: agent }
    profiles: [agent]
    restart: unless-stopped
    mem_limit: 256m
    pids_limit: 1024
    environment: *addresses
    volumes: ["./cluster-config/agent/nginx.yaml:/etc/registry/agent/nginx.yaml:ro,z"]
    # The agent stops before these services, so that it has time to drain.
    depends_on: [nginx, n1, n2, n3]
    stop_grace_period: 25s

  prometheus:
    image: ${PROMETHEUS_IMAGE:-prom/prometheus:v3.5.0}
    profiles: [observe]
    restart: unless-stopped
    mem_limit: 512m
    security_opt: ["no-new-privileges:true"]
    logging: *logging
    command: [--config.file=/etc/prometheus/prometheus.yml, --storage.tsdb.path=/prometheus]
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./cluster-config/prometheus/prometheus-compose.yml:/etc/prometheus/prometheus.yml:ro,z
      - ./cluster-config/prometheus/alerts.yml:/etc/prometheus/alerts.yml:ro,z
      - ./cluster-config/docker/targets-${CLUSTER:-three}.yml:/etc/prometheus/targets.yml:ro,z
      - prometheus:/prometheus

  # Anonymous users have read-only access. Only the administrator, whose password is set at the first login, can make
  # changes.
  grafana:
    image: ${GRAFANA_IMAGE:-grafana/grafana:12.1.0}
    profiles: [observe]
    restart: unless-stopped
    mem_limit: 512m
    security_opt: ["no-new-privileges:true"]
    logging: *logging
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_ANALYTICS_REPORTING_ENABLED: "false"
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ./cluster-config/grafana/provisioning:/etc/grafana/provisioning:ro,z
      - ./cluster-config/grafana/registry.json:/var/lib/grafana/dashboards/registry.json:ro,z
      - ./cluster-config/grafana/services.json:/var/lib/grafana/dashboards/services.json:ro,z
      - grafana:/var/lib/grafana

volumes:
  n1:
  n2:
  n3:
  n4:
  n5:
  xds:
  prometheus:
  grafana:
