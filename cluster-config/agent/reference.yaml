# Everything that a file of `registryctl agent --config FILE_OR_FOLDER` can say; docs/checks.md is the introduction.
#
# Of a folder the agent reads *.yaml, *.yml and *.json, but no hidden files and no folders below. It looks for changes every
# second. A file with a mistake changes nothing: its last good version stays in force. So does an empty file, which may be
# half written; to deregister, write `services: []` or take the file out of the folder. An agent keeps up to 10,000 instances.
# Whoever can write these files can run commands as the agent's user.
#
# Other files are named in a warning, or in a mistake if the folder has nothing else. If two files define one instance, the one that
# was read first wins; at the start, web.yaml is read before "web - Copy.yaml".
#
# Values stand as they are written: ${VARIABLES} are not expanded (but by the shell of a command), and *references are refused.
# $VARIABLE, $(VARIABLE) and YAML tags such as !env stay in force as written, but are reported: as a mistake, which fails
# --validate, if they are in an id or are a whole word, and otherwise as a warning.
# A key with null, or with nothing, counts as left out. Durations have whole numbers: 1500ms, 1m30s.

services:
  # The least: no checks, so it is UP while the agent runs.
  - service: cache
    endpoint: redis://10.0.0.7:6379

  - service: web
    # Default: host and port of the first endpoint, here 10.0.0.7:8080. Two agents must not use one id: the later one wins,
    # and the other waits until the id is free.
    id: web-1
    namespace: default
    # Where callers reach it, as URI or NAME=URI; the first is the primary one. `endpoint` is short for a list of one.
    endpoints:
      - http://10.0.0.7:8080
      - admin=https://10.0.0.7:8443
      - rpc=grpc://10.0.0.7:9090
    zone: eu-1a
    tags: [blue]
    metadata: { version: 1.10 }
    # These three are the defaults. The lease lapses `ttl` after the agent's death; `remove-after` may be `never`.
    weight: 100
    ttl: 15s
    remove-after: 60s

    # Up to 16. Any critical check makes the instance DOWN; else any warning makes it WARN.
    # The registry hears of a new status at once, and of a new output alone once a minute.
    # Each has one of http, tcp, grpc, command, alias and ttl. `check` is short for a list of one.
    checks:
      # A path at an endpoint, or a whole URL such as http://127.0.0.1:8080/health. Redirects are followed unless statuses are listed.
      - http: /health
        # The keys of every kind, with their defaults. The default name is the kind, then http-2 and so on.
        name: http
        interval: 10s
        # Or interval x (failures - 1) / (failures + 2), if that is shorter; with one failure, the interval.
        # Probes of one check never overlap, and come sooner after a first failure. A frozen service is critical within the
        # larger of interval x failures - 2 x timeout and interval + failures x timeout: here 26s.
        # Time in which the agent itself is held up does not count.
        timeout: 2s
        # So many results in a row end the critical status, or begin it.
        successes: 1
        failures: 3
        # Until the first results: passing, warning or critical. The agent waits for them before it says critical,
        # so that a restart or a new check takes no healthy instance out.
        initial: critical

      - name: admin
        http: /ready?deep=1
        # Default: the first endpoint. The schemes https and grpcs mean TLS, with the roots that Java trusts.
        # For a private authority instead: keytool -importcert -file ca.pem -keystore roots.jks -storetype JKS
        # and JDK_JAVA_OPTIONS=-Djavax.net.ssl.trustStore=/path/roots.jks for the agent, or for the nodes if they run the check.
        endpoint: admin
        skip-verify: true
        method: GET
        headers: { Host: web.example.com }
        # Default: 2xx passes and 429 warns.
        statuses: [200, 401]
        body-contains: ready

      # The port accepts a connection, as even that of a frozen process does. HOST:PORT, or nothing for the endpoint.
      - tcp:

      # The gRPC health protocol: the name of a service, or nothing for the whole server. `endpoint` may also be a URI.
      - grpc: shop.Cart
        endpoint: rpc

      # Exit code 0 passes, 1 warns, any other is critical. A list is a program and its arguments; a text is run by /bin/sh.
      # It runs in the folder of its file, without the REGISTRY_ variables. When it ends or times out, its process group is
      # killed. Everybody who may discover the service sees the beginning of its output. Only files can have commands.
      # At most 128 run at a time. A command that the agent has no room to start keeps its status, and the log says so.
      - name: disk
        command: [test, -w, /var/tmp]

      # As healthy as another instance; without `id`, as the best instance of a service. The namespace is this one's by default.
      # While the registry is away, what was last known counts.
      - alias: { namespace: default, service: cache, id: "10.0.0.7:6379" }

      # The service reports by itself through the API, and is critical once it has been silent for so long.
      # This kind has only the keys name and initial.
      - name: queue
        ttl: 30s

# The API (--api-port) speaks JSON on 127.0.0.1. Every route takes ?namespace=. Each local program can use it with the agent's
# rights in the registry, unless --api-token-file demands `Authorization: Bearer`. Requests of web pages are refused.
#
#   GET    /v1/services/SERVICE                    healthy instances, `revision`, `age_millis`, `connected`
#   GET    /v1/services/SERVICE?after=REVISION     the same, once it differs or after &wait=30s (at most 5m)
#   GET    /v1/instances                           what this agent keeps, from where, and how it stands
#   PUT    /v1/instances/SERVICE/ID                register: the body is an entry as above, without service, id and namespace
#   DELETE /v1/instances/SERVICE/ID                drain, then deregister
#   PUT    /v1/instances/SERVICE/ID/drain          drain; DELETE ends it
#   PUT    /v1/instances/SERVICE/ID/checks/NAME    report a ttl check: {"status": "passing", "output": "3 waiting"}
#
# Changes are answered with 202, also while the registry is away. They survive only a restart with --state-file: register again on 404.
# A body may have 64 KiB (else 413), the request line 4 KiB (414), and the headers 8 KiB (431).
# What the registry then refuses, as for want of a right, shows in GET /v1/instances and in the log.
#
# Docker (--docker-socket): a running container with the label registry.service is registered.
#
#   registry.port=80, registry.scheme=http         make the endpoint, at the container's address; default: its only TCP port
#   registry.port=8125/udp, or registry.scheme=udp a UDP service; default if the port, or the container, is exposed for UDP alone
#   registry.network=NAME                          which address, if it has several
#   registry.endpoint=URI                          what callers get instead, such as a published port; needed in the host's network
#   registry.id                                    default: the container's short id
#   registry.namespace, .zone, .weight, .ttl, .remove-after, .tags=A,B, .metadata.KEY
#   registry.check.http=/health, registry.check.interval=5s, ...    one check; default: tcp, and none for UDP
#   registry.check.port=8126                       check another TCP port of the container than that of the endpoint
#
# A container's HEALTHCHECK is one more check, named docker: critical while the container is starting or unhealthy. After a restart
# of the container, its checks start again from their initial status. A container with --network container:NAME has the address of
# NAME, and its exposed ports too unless NAME has the label registry.service itself.
#
# Images bring labels too. So a label's check reaches only the container's own address, and never runs a command.
# A label can name any service that the agent may register: give the agent no more rights than its containers need.
