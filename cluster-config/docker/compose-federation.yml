# Overlay for docker-compose.yml with two datacenters that mirror each other. federation.env selects both files, and
# docs/guides/federation.md explains the set-up. Paths are relative to the root of the checkout.
#
#   east   the nodes n1, n2 and n3, the payment instance p1, and an order service that fails over to west
#   west   the node n4, and the payment instance p2

x-east: &east
  environment:
    REGISTRY_CLUSTER_ID: east
    # Shorter than the default, so that a cut link soon shows as stale.
    REGISTRY_FEDERATION_STALE_AFTER: &stale-after 10s

services:
  n1: *east
  n2: *east
  n3: *east
  r1: *east
  r2: *east

  n4:
    profiles: [federation]
    environment:
      REGISTRY_ADDRESSES: n4:7404
      REGISTRY_FEDERATION_STALE_AFTER: *stale-after
    volumes: ["./cluster-config/docker/west.yaml:/etc/registry/node.yaml:ro,z"]

  # Runs once at each `up`, and links the clusters in both directions. It is restarted if it fails, for example during
  # a leader election.
  link:
    image: service-registry:${IMAGE_TAG:-local}
    profiles: [federation]
    restart: on-failure
    read_only: true
    tmpfs: [/tmp]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    mem_limit: 256m
    healthcheck: { disable: true }
    entrypoint:
      - bash
      - -ec
      - |
        registryctl --address n4:7404 federation invite east --namespace default --out /tmp/west --force
        registryctl --address n1:7401,n2:7402,n3:7403 federation connect --invitation /tmp/west
        registryctl --address n1:7401,n2:7402,n3:7403 federation invite west --namespace default --out /tmp/east --force
        registryctl --address n4:7404 federation connect --invitation /tmp/east
    depends_on:
      n1: { condition: service_healthy }
      n2: { condition: service_healthy }
      n3: { condition: service_healthy }
      n4: { condition: service_healthy }

  payment-1:
    profiles: [federation]

  payment-2:
    profiles: [federation]
    command: [payment, --id, p2, --host, payment-2, --registry, "n4:7404"]
    depends_on:
      n4: { condition: service_healthy }

  order:
    profiles: [federation]
    command: [order, --failover, --http-port, "8080", --registry, "n1:7401,n2:7402,n3:7403"]
