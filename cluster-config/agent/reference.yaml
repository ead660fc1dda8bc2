# Reference for the definition files of `registryctl agent --config FILE_OR_DIR`. See docs/guides/checks.md for an introduction.
#
# In a folder, the agent reads *.yaml, *.yml and *.json, except hidden files and subfolders. It polls for changes every
# second. If a file has an error, its last valid version stays in effect. The same applies to an empty file, which may be
# half written; to deregister, write `services: []` or remove the file. An agent manages up to 10,000 instances.
# Any user who can write these files can run commands as the agent's user.
#
# Other files are listed in a warning, or in an error if the folder has no definition file. If two files define the same
# instance, the file that was read first wins; at startup, web.yaml is read before "web - Copy.yaml".
#
# Values are used as written: ${VARIABLES} are not expanded (except by the shell of a command). YAML anchors and *references work.
# $VARIABLE, $(VARIABLE) and YAML tags such as !env are also used as written, but are reported: as an error, which fails
# --validate, if they are in an id or are a whole word, and otherwise as a warning.
# A key whose value is null or empty is treated as absent. Durations use integers: 1500ms, 1m30s.

services:
  # A minimal entry. Without checks, the instance is UP while the agent runs.
  - service: cache
    endpoint: redis://10.0.0.7:6379

  - service: web
    # Default: host and port of the first endpoint, here 10.0.0.7:8080. Ids must be unique: if two agents use the same id,
    # the later one wins, and the other waits until the id is free.
    id: web-1
    # Default: REGISTRY_NAMESPACE, then "default". The API and Docker labels have the same default.
    namespace: default
    # The addresses for callers, as URI or NAME=URI. The first is the primary one. `endpoint` is short for a list of one.
    endpoints:
      - http://10.0.0.7:8080
      - admin=https://10.0.0.7:8443
      - rpc=grpc://10.0.0.7:9090
    zone: eu-1a
    tags: [blue]
    # Tags that only one instance of the service has at a time, while it is UP.
    exclusive-tags: [scheduler]
    metadata: { version: 1.10 }
    # These three values are the defaults. The lease expires `ttl` after the agent dies. `remove-after` may be `never`.
    weight: 100
    ttl: 15s
    remove-after: 60s

    # Up to 16 health checks. Any critical check makes the instance DOWN; otherwise any warning makes it WARN.
    # A status change is sent to the registry immediately, a change of only the output at most once a minute.
    # Each check has exactly one of http, tcp, grpc, command, alias and ttl. `check` is short for a list of one.
    checks:
      # A path on an endpoint, or a full URL such as http://127.0.0.1:8080/health. Redirects are followed unless statuses are listed.
      - http: /health
        # The keys common to all kinds, with their defaults. The default name is the kind, then http-2 and so on.
        name: http
        interval: 10s
        # Default: 2s, or interval x (failures - 1) / (failures + 2) if that is shorter. With failures: 1, at most the interval.
        # Probes of one check never overlap, and are sent sooner after a first failure. A frozen service becomes critical within
        # the larger of interval x failures - 2 x timeout and interval + failures x timeout: here 26s.
        # Time during which the agent itself is stalled does not count.
        timeout: 2s
        # The number of consecutive results needed to leave (successes) or enter (failures) the critical status.
        successes: 1
        failures: 3
        # The status until the first results: passing, warning or critical. The agent waits for those results before it
        # reports critical, so that an agent restart or a new check does not make a healthy instance DOWN.
        initial: critical

      - name: admin
        http: /ready?deep=1
        # Default: the first endpoint. The schemes https and grpcs use TLS, with Java's default trust store.
        # To trust a private CA instead, run: keytool -importcert -file ca.pem -keystore roots.jks -storetype JKS
        # and set JDK_JAVA_OPTIONS=-Djavax.net.ssl.trustStore=/path/roots.jks for the agent, or for the nodes if they run the check.
        endpoint: admin
        skip-verify: true
        method: GET
        headers: { Host: web.example.com }
        # Default: 2xx is passing and 429 is warning.
        statuses: [200, 401]
        body-contains: ready

      # Passes if the port accepts a connection, which even a frozen process does. HOST:PORT, or empty for the endpoint.
      - tcp:

      # The gRPC health protocol: a service name, or empty for the whole server. `endpoint` may also be a URI.
      - grpc: shop.Cart
        endpoint: rpc

      # Exit code 0 is passing, 1 is warning, any other is critical. A list is a program and its arguments; a string is run
      # by /bin/sh. The command runs in the folder of its file, without the REGISTRY_ variables. When it exits or times out, its
      # process group is killed. Any client that may discover the service can read the start of the output.
      # Only files can define commands. At most 128 run at a time. If the agent lacks the resources to start a command, it
      # logs this, and the check keeps its status.
      - name: disk
        command: test -w /var/tmp || exit 2

      # Mirrors the health of another instance or, without `id`, of the healthiest instance of a service. The namespace
      # defaults to this instance's. While the registry is unreachable, the last known status is used.
      - alias: { namespace: default, service: cache, id: "10.0.0.7:6379" }

      # The service reports its own status through the agent's API. The check is critical if no report arrives within the TTL.
      # The only other keys of this kind are name, initial and those for tags.
      - name: queue
        ttl: 30s

      # A check with `tags` or `exclusive-tags` does not affect the status. The instance has, or claims, them while it passes.
      - name: warm
        http: /cache/ready
        tag: warm

# The agent's API (--api-port) serves JSON on 127.0.0.1. Every route accepts ?namespace=. Callers act with the agent's
# registry permissions, so an agent with credentials needs --api-token-file, whose secret callers send as `Authorization: Bearer`.
# Requests from web pages are rejected.
#
#   GET    /v1/services/SERVICE                    healthy instances, `revision`, `age_millis`, `connected`
#   GET    /v1/services/SERVICE?after=REVISION     long poll: responds when the revision differs, or after &wait=30s (at most 5m)
#   GET    /v1/services/SERVICE?passing            only the instances that are UP: no warnings, and none that have expired
#   GET    /v1/services/SERVICE?cluster=NAME       the instances in a remote cluster; adds `cluster` and `stale`
#   GET    /v1/services/SERVICE?failover=true      the same, from the first cluster with a healthy instance, or with N for failover=N
#   GET    /v1/instances                           this agent's instances, with their source and status
#   PUT    /v1/instances/SERVICE/ID                register: the body is an entry as above, without service, id and namespace
#   DELETE /v1/instances/SERVICE/ID                drain, then deregister
#   PUT    /v1/instances/SERVICE/ID/drain          start draining; DELETE stops draining
#   PUT    /v1/instances/SERVICE/ID/checks/NAME    report a ttl check: {"status": "passing", "output": "3 waiting"}
#
# Changes return 202, even while the registry is unreachable. They survive an agent restart only with --state-file, so
# register again after a 404. Size limits: body 64 KiB (else 413), request line 4 KiB (414), headers 8 KiB (431).
# If the registry later rejects a change, as for a missing permission, the error appears in GET /v1/instances and in the log.
#
# Docker (--docker-socket): the agent registers each running container that has the label registry.service.
#
#   registry.port=80, registry.scheme=http         form the endpoint with the container's address; default: its only TCP port
#   registry.port=8125/udp, or registry.scheme=udp a UDP service; default if the port, or the container, is exposed only for UDP
#   registry.network=NAME                          selects the address if the container has several
#   registry.endpoint=URI                          the endpoint to register instead, such as a published port; required on the host network
#   registry.id                                    default: the container's short id
#   registry.namespace, .zone, .weight, .ttl, .remove-after, .tags=A,B, .exclusive-tags=A,B, .metadata.KEY
#   registry.check.http=/health, registry.check.interval=5s, ...    one check; default: tcp, and none for UDP
#   registry.check.port=8126                       checks a TCP port of the container other than the endpoint's
#
# A container's HEALTHCHECK becomes an additional check named docker, which is critical while the container is starting or
# unhealthy. If a container restarts, its checks restart from their initial status. A container with --network container:NAME
# uses the address of NAME, and also its exposed ports unless NAME has the label registry.service itself.
#
# Containers inherit labels from their images. A check defined by labels can therefore reach only the container's own address,
# and never runs a command. A label can name any service that the agent may register, so grant the agent only the permissions
# that its containers need.
