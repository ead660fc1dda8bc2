# The reference of all node configuration keys, with their defaults. The sections `cluster` and `node` are required. All
# others may be omitted or left empty. An unknown key or an invalid value is an error: the node reports it and does not
# start.
#
# Durations are integers with units: 500ms, 5s, 10m, 1h30m, 7d. Sizes are in powers of 1,024: 512KB, 1.5MB, 1Gi.
# The file is one YAML document in UTF-8. Every value is read literally: 010 is the name 010 or the number ten. Only
# null and ~ mean unset, and variables are not expanded. A multi-valued key accepts a list, [a, b], or a comma-separated
# string. At startup the node logs a warning for each ambiguous or suspicious value.
#
# Each key can be overridden by an environment variable: its path in upper case, with the prefix REGISTRY_ and an
# underscore for every dot and dash, such as REGISTRY_NODE_ID or REGISTRY_RAFT_SNAPSHOT_SIZE. One variable lists all
# members: REGISTRY_CLUSTER_MEMBERS="n1=10.0.0.1:7401,10.0.0.1:7701,10.0.0.1:7601;n2=..." (id=grpc,peer,raft,http).
# An empty variable counts as unset, except for REGISTRY_NODE_BIND_HOST.

# Must be the same on every node.
cluster:
  # The cluster id, which keeps nodes and clients of different clusters apart: 1..64 of [A-Za-z0-9._-].
  id: local
  # The voting members: 1, 3 or 5. Two and four work, but tolerate no more failures than one and three.
  # Each has an id, 1..64 of [A-Za-z0-9._-], and the addresses (host:port) at which other nodes and clients reach it.
  # Three addresses are required. Without the fourth, http, the node does not serve HTTP. All addresses must be unique.
  members:
    - id: n1                  # never reuse an id for another node, even after this one is gone
      grpc: "127.0.0.1:7401"  # for gRPC clients
      http: "127.0.0.1:7501"  # for HTTP clients; optional
      peer: "127.0.0.1:7701"  # for requests from other nodes
      raft: "127.0.0.1:7601"  # for Raft: expose it to the other nodes only

# Settings specific to this node.
node:
  # The id of this node in cluster.members.
  id: n1
  # The directory of the Raft log and the snapshots: on a local disk, and used by this node only. There is no shell
  # expansion: ~ and $HOME are rejected.
  data-dir: data/n1
  # The host to listen on. Empty: the hosts of this node's addresses above. 0.0.0.0: all interfaces, as in a container.
  bind-host: ""
  # The availability zone, such as eu-1a. If this node finds a health check critical, a node in another zone confirms
  # the result, provided that one is available.
  zone: ""

membership:
  # Replaces a member that restarts with an empty data directory, if a majority of the members responds. Must be true on
  # that member and on the leader. See "Replace a lost disk" in docs/operations/members.md.
  auto-replace: false
  # Lets nodes with empty data directories create a new cluster. Set it to false after the first start, so that a missing
  # volume or a wrong path cannot create a second one. See "Bootstrap a cluster" in docs/operations/members.md.
  allow-bootstrap: true

upgrade:
  # Raises the feature level as soon as all members run a newer version. If it is false on any member, you can roll back
  # until you run `registryctl upgrade finalize`. See docs/operations/upgrade.md.
  auto-finalize: true

raft:
  # A node without contact to a leader starts an election after a random time in this range. Shorter timeouts detect a
  # failed leader sooner, but may mistake a pause for a failure. The maximum must be at least 1.5 times the minimum.
  election-timeout-min: 500ms   # 100ms..1m
  election-timeout-max: 1000ms  # 100ms..2m
  # The timeout of a request between nodes.
  request-timeout: 2s           # 100ms..1m
  # A snapshot is written when any of these thresholds is reached. Lower values mean faster starts but more disk writes.
  snapshot-entries: 100000      # 100..10000000
  snapshot-size: 64MB           # 1MB..4GB, of log entries
  snapshot-interval: 10m        # 1s..24h
  # The number of commands that also triggers a snapshot. Under load one entry contains hundreds of commands, and the
  # renewals of one tick count as one. Such a snapshot waits for 5 s, or 20 times as long as the previous one took to
  # write, so that a large state is not written continuously.
  snapshot-commands: 10000      # 100..1000000000
  # The size of each log segment file. The entries of the newest three segments are cached on the heap.
  log-segment-size: 4MB         # 2MB..1GB
  # The number of entries retained before the newest snapshot, so that a briefly unreachable node catches up from the
  # log instead of a full snapshot.
  preserved-log-entries: 20000  # 100..10000000

# Detection of a slow or failed disk: see "A disk is slow or fails" in docs/operations/runbooks.md.
disk:
  # The disk counts as slow if a write has been waiting for fsync for this long. A leader with a slow disk transfers
  # leadership to a node whose disk is not slow.
  slow-after: 1s                # 300ms..1m
  # The disk counts as failed, and the node exits, if a write has been waiting this long. At least 3 times slow-after.
  failed-after: 30s             # 2s..1h

# Scheduled backups: see docs/operations/backup.md.
backup:
  # A directory outside data-dir, preferably on another disk. Several nodes may share it. Empty: no scheduled backups.
  dir: ""
  interval: 1h  # 1s..30d
  # The number of its own backups that this node retains.
  keep: 24      # 1..1000

# For settings marked "cluster-wide", the leader's value applies: it is replicated to all nodes through the log.
# Configure the same value on every node.

lease:
  # The interval at which received renewals are written to the log and leases are checked for expiry.
  tick: 50ms                    # 5ms..500ms
  # Cluster-wide: the period after a leader change in which no lease expires that was alive before the change.
  grace: 5s                     # 0ms..5m

# Cluster-wide: request deduplication. Outcomes are retained so that a retried request takes effect only once.
requests:
  # The minimum time for which an outcome is retained. Clients are guaranteed ten minutes.
  window: 10m                   # 10m..24h
  # The maximum number of retained clients and outcomes. Beyond it, new writes are rejected.
  max-remembered: 1000000       # 1000..100000000

# Cluster-wide: self-preservation. If most leases of a zone, or of the registry, expire at once, the network is the
# likely cause. Services that lose too many instances in such a mass expiry enter self-preservation: their expired
# instances are not removed, and are still returned with the healthy instances, with a label.
storm:
  # A service enters self-preservation if it loses more than this percentage of its instances. 100 disables the feature.
  percent: 50                   # 1..100
  # The minimum number of expired leases that counts as a mass expiry of a zone.
  min-lapses: 5                 # 1..1000000
  # The maximum duration of self-preservation.
  max-hold: 10m                 # 1s..24h

# The consistency check: the nodes compare digests of their state. A node that diverges from the majority stops serving.
agreement:
  # The number of log entries between two comparisons, which run at most twice a second. Must be the same on every node:
  # a node with another value is not compared, which `registryctl cluster status` reports. An idle registry writes one
  # entry a second, and one with leases at least two.
  interval-entries: 20          # 1..100000

# The history of changes that this node retains in memory. An interrupted watch resumes from it. A watch that is further
# behind gets a snapshot.
watch:
  history-changes: 100000       # 1..10000000
  # The approximate memory limit of the history. The limit that is reached first applies.
  history-size: 64MB            # 1MB..4GB
  # The maximum number of concurrent watches on this node. At the limit, callers get equal shares.
  max-watches: 10000            # 1..1000000

# A small key-value store for configuration, also served by the Consul API.
kv:
  # Whether this node serves the key-value store. Stored keys are replicated and retained either way.
  enabled: false
  # Cluster-wide: the maximum total size of all keys and values.
  max-size: 32MB                    # 1KB..256MB
  # Cluster-wide: the maximum number of keys.
  max-keys: 50000                   # 1..200000
  # Cluster-wide: the maximum size of one value.
  max-value-size: 512KB             # 1KB..512KB
  # The rate limit of writes. The leader applies it to the whole cluster.
  max-writes-per-second: 200        # 1..1000000
  # The rate limit of the bytes of writes above 4KB. The leader applies it to the whole cluster.
  max-write-size-per-second: 1MB    # 1KB..1GB

# This node's mirrors of remote clusters. The links themselves are set with "registryctl federation connect".
federation:
  # The age beyond which a mirror is stale. It is still served, but failover prefers other clusters.
  stale-after: 30s       # 1s..1h
  # Whether failover prefers the local instances even if this node has had no quorum for stale-after.
  prefer-stale-local: false
  # The limits of all mirrors together. The size is an estimate of heap usage, and is capped at a quarter of the heap.
  max-instances: 250000  # 1..100000000
  max-size: 512MB        # 1MB..64GB

limits:
  # Cluster-wide: the maximum number of instances per service, and in total.
  max-instances-per-service: 100000  # 1..1000000
  max-instances: 1000000             # 1..100000000
  # The capacity of each write queue of this node, in commands and in bytes. Beyond it, writes are rejected.
  lane-commands: 20000               # 1..10000000
  lane-size: 32MB                    # 1MB..4GB
  # The maximum size of a client request.
  max-request-size: 1MB              # 16KB..1MB
  # The maximum number of concurrent calls and streams per connection.
  max-calls-per-connection: 1000     # 1..1000000
  # The maximum number of client connections, gRPC and HTTP combined. 0 means as many as fit into the heap. The limit on
  # open files also applies.
  max-connections: 0                 # 0..10000000
  # Capped at 90% of the total connection limit. Behind a proxy, all clients share one address.
  max-connections-per-address: 100000  # 1..10000000

# TLS on all ports: see docs/operations/security.md. All files are in PEM format.
tls:
  # "accept" and "prefer" also accept plaintext. They are the intermediate steps for enabling TLS without downtime.
  mode: "off"                   # off, accept, prefer or required
  # The node's certificate, with the single URI spiffe://CLUSTER/node/NODE, followed by its chain.
  cert: ""
  key: ""
  # The trusted root certificates.
  ca: ""
  # The trusted root certificates for nodes, if they differ from ca.
  nodes-ca: ""
  # The interval at which the files are reloaded. Invalid files are not applied.
  reload-every: 10s             # 100ms..1h
  # The age at which gRPC and Raft connections are re-established, so that certificates are verified again.
  connection-age: 1h            # 5s..24h

# Authentication and access control: see docs/operations/security.md.
auth:
  # "closed" enforces access control: callers need permissions. A leader with this value enforces it in the whole
  # cluster, and only an operator can turn it off again.
  mode: open                    # open or closed
  # A file of operator tokens: each line has a name and the SHA-256 of a token. These tokens have all permissions on
  # this node. The file is reloaded as often as the TLS files.
  operators: ""
  # IP addresses or CIDR blocks of load balancers, such as [10.0.0.5, 10.1.0.0/24]. Their X-Forwarded-For header
  # identifies the caller for Consul node names, rate limits and the audit log, over HTTP and gRPC. Each of them must
  # set or append the header in every request.
  trusted-proxies: ""
  # JWTs with this "iss" and "aud" authenticate callers.
  jwt-issuer: ""
  jwt-audience: ""
  # The issuer's keys as a JWK set: a file or an https URL.
  jwt-keys: ""
  # A PEM file with the CA of that URL. Without it, the JDK's trust store is used.
  jwt-keys-ca: ""
  # A file with a bearer token for that URL.
  jwt-keys-token-file: ""
  # The claim with the caller's name, or with a list of names. Dots select a nested claim: realm_access.roles.
  jwt-claim: sub

# The web UI: see docs/guides/web-ui.md.
ui:
  # Origins of load balancers at which the UI may make changes, such as [https://registry.example.com]. IP addresses,
  # localhost and the host names of members need no entry. Any page at a listed origin can send changes.
  origins: ""

# Rate limits of this node, in requests per second and caller. Each IP address counts as one anonymous caller. 0 means
# unlimited.
budget:
  reads: 200000                 # 0..10000000
  writes: 50000                 # 0..10000000
  # Renewal requests, each with up to 10,000 leases.
  renewals: 200000              # 0..10000000
  # New watches and long polls.
  watches: 20000                # 0..10000000

# The audit log: one JSON line for each change that a caller requests from this node.
audit:
  # If empty, the log is written to audit.log in the data directory, and only while access control is enforced.
  # "off" is the same as "".
  file: ""
  # At this size the file is rotated to FILE.1, which replaces the previous FILE.1.
  max-size: 64MB                # 16KB..1024GB

# Health checks that the nodes run. Any client that may register an instance can make them send probes to its endpoints.
checks:
  # The restricted addresses that may be probed; must be the same on every node. A health check of a restricted address
  # that is not listed here is critical.
  #   loopback     127.0.0.0/8, ::1, 0.0.0.0 and ::
  #   link-local   169.254.0.0/16, fe80::/10, and other well-known cloud metadata addresses
  #   nodes        the ports of this cluster's nodes, on their machines
  allow: ""

# `registryctl cluster up --all-apis` enables the next three APIs in a local cluster. Environment variables work too:
# REGISTRY_DNS_ENABLED=true. An API with a dedicated port is served on that port only.

# The Eureka API, under /eureka, /eureka/v2 and /v2. Clients pass a token as the password in their URL.
# See docs/reference/eureka-api.md for the supported endpoints and the differences from Eureka.
eureka:
  enabled: false
  # 0 means the HTTP port. A dedicated port has the same host, TLS settings and limits. Eureka's default is 8761.
  port: 0                       # 0..65535
  # The only namespace that Eureka clients see.
  namespace: default
  # All servers of a Eureka cluster to replicate with; must be the same on every node:
  # ["http://user:password@eureka-1:8761/eureka", "http://user:password@eureka-2:8761/eureka"]
  peers: ""

# The Consul API: /v1/agent, /v1/catalog, /v1/health and /v1/status. Connect is not supported.
# See docs/reference/consul-api.md for the supported endpoints, the limits and the differences from Consul.
consul:
  enabled: false
  # 0 means the HTTP port. Consul's default is 8500.
  port: 0                       # 0..65535
  namespace: default
  # The URL of a Consul agent to synchronize the catalog with, the same on every node: http://:TOKEN@consul-1:8500.
  # The token needs write access to all services and nodes. Any client that may register in Consul can then register
  # here. In Consul, copied instances belong to nodes named registry-*.
  # Unless kv.enabled is set, requests for KV, sessions and events are forwarded with this token, so limit it to the
  # keys that callers may use (see docs/guides/migrate.md).
  # Copied instances remain if the bridge is removed. PUT /v1/catalog/deregister deletes them on either side.
  bridge: ""
  # The datacenter name in responses and in DNS names.
  datacenter: dc1
  # The Consul version that the API reports. Clients enable features based on it: Nomad needs 1.8.0.
  version: 1.8.0

# DNS over UDP and TCP, in plaintext regardless of tls.mode. DNS callers are anonymous. Do not expose the port to the
# internet: responses are larger than queries, which allows amplification attacks. A node that binds 0.0.0.0 sends UDP
# responses from the source address of its route to the client, so clients must query that address.
dns:
  enabled: false
  port: 8600                    # 1..65535
  namespace: default
  # Up to 8 domains. Names have the form SERVICE.service.DOMAIN. A resolver in front of the nodes must forward full
  # names, without strict QNAME minimisation: api.service.consul is NXDOMAIN even if shop.api.service.consul exists.
  # The nodes are not registered as a service: to test DNS, query the SOA of the domain, not consul.service.consul.
  domain: consul
  # How long resolvers may cache a response, including NXDOMAIN; in whole seconds.
  ttl: 0s                       # 0s..1h
  # The maximum size of a UDP response, if the client supports it. 1232 bytes are never fragmented, and fit 19 SRV
  # records; a TCP response fits about 850. For a larger service, the response contains a random subset.
  max-udp-bytes: 1232           # 512..16384
  # Omits instances that have a health check with the status warning.
  only-passing: false
  # The multiplier for SRV weights. HAProxy divides them by 256, so set 256 for it. If a weight would exceed 65535, all
  # weights of the name are scaled down proportionally.
  weight-scale: 1               # 1..256
  # Up to 8 upstream resolvers, as IP or IP:PORT, for the host names of instances. Behind dnsmasq, instances with a host
  # name resolve only if a recursor is set.
  recursors: ""
  # The networks whose queries for other domains are forwarded to the recursors. Other callers get REFUSED for those
  # domains. An empty value means this default.
  recursion-clients: 127.0.0.0/8, ::1

# The xDS API for proxyless gRPC clients and Envoy, on the gRPC port.
xds:
  enabled: false
  # The minimum time between two updates of one service. Changes within it are sent together.
  push-interval: 100ms          # 1ms..1m
  # The rate limit of all xDS responses of this node. Beyond it, clients get fewer updates, each with the newest state.
  max-push-size-per-second: 20MB # 64KB..1GB
  # The node closes its xDS streams if it has had no contact with a quorum for this long. 0s serves data of any age.
  max-staleness: 15s            # 0s, or 3s..1h

# The timeouts of the consecutive phases of a graceful shutdown.
stop:
  # The time for in-flight calls to complete.
  drain: 5s                     # 0ms..10m
  # The time for transferring leadership to another node.
  leadership: 3s                # 0ms..1m
  # The time for closing all components, after which the process exits regardless.
  close: 10s                    # 1s..10m

# The node's application log.
log:
  format: text                  # text or json
  level: info                   # trace, debug, info, warn or error
