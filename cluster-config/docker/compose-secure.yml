# Overlay for docker-compose.yml that requires TLS and enforces access control. secure.env selects both files, and
# docs/operations/deploy.md explains how to create .secrets. Paths are relative to the root of the checkout.

x-node: &node
  depends_on: &after-secrets
    secrets: { condition: service_completed_successfully }
  environment:
    REGISTRY_INSECURE: "false"
    REGISTRY_TLS_MODE: required
    REGISTRY_TLS_CERT: /run/registry/node.pem
    REGISTRY_TLS_KEY: /run/registry/node.key
    REGISTRY_TLS_CA: /run/registry/ca.pem
    REGISTRY_AUTH_MODE: closed
    REGISTRY_AUTH_OPERATORS: /run/registry/operators
    # For registryctl in the container. Anyone who can run it there can already read the node's key and data.
    REGISTRY_CA: /run/registry/ca.pem
    REGISTRY_TOKEN_FILE: /run/registry/admin.token

x-example: &example
  environment:
    REGISTRY_URLS: https://n1:7501,https://n2:7502,https://n3:7503
    REGISTRY_CA: /run/registry/ca.pem
    REGISTRY_TOKEN_FILE: /run/registry/demo.token
  volumes: ["demo-secrets:/run/registry:ro"]

services:
  # Runs once at each `up` to distribute the secrets. No other container can read the CA's key or another node's key.
  secrets:
    # Uses the base image, because Compose v1 would try to find the node image before building it.
    image: ${JRE_IMAGE:-eclipse-temurin:25-jre}
    entrypoint: [bash, /hand-out]
    user: "0"
    read_only: true
    network_mode: none
    cap_drop: [ALL]
    cap_add: [CHOWN, DAC_OVERRIDE, FOWNER]
    security_opt: ["no-new-privileges:true"]
    volumes:
      - ./cluster-config/docker/hand-out:/hand-out:ro,z
      - ./.secrets:/secrets:ro,z
      - n1-secrets:/for/n1
      - n2-secrets:/for/n2
      - n3-secrets:/for/n3
      - n4-secrets:/for/n4
      - n5-secrets:/for/n5
      - replica-secrets:/for/replica
      - demo-secrets:/for/demo
      - prometheus-secrets:/for/prometheus

  n1: { <<: *node, volumes: ["n1-secrets:/run/registry:ro"] }
  n2: { <<: *node, volumes: ["n2-secrets:/run/registry:ro"] }
  n3: { <<: *node, volumes: ["n3-secrets:/run/registry:ro"] }
  n4: { <<: *node, volumes: ["n4-secrets:/run/registry:ro"] }
  n5: { <<: *node, volumes: ["n5-secrets:/run/registry:ro"] }

  # The profile replicas needs: registryctl certs replica .secrets r1,r2,localhost,127.0.0.1
  r1: { <<: *node, volumes: ["replica-secrets:/run/registry:ro"] }
  r2: { <<: *node, volumes: ["replica-secrets:/run/registry:ro"] }

  payment-1: *example
  payment-2: *example
  order: *example
  status: *example
  agent: *example

  prometheus:
    depends_on: *after-secrets
    volumes:
      - ./cluster-config/prometheus/prometheus-compose-secure.yml:/etc/prometheus/prometheus.yml:ro,z
      - prometheus-secrets:/run/registry:ro

volumes:
  n1-secrets:
  n2-secrets:
  n3-secrets:
  n4-secrets:
  n5-secrets:
  replica-secrets:
  demo-secrets:
  prometheus-secrets:
