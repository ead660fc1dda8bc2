# yaml-language-server: $schema=node.schema.json
#
# Every node setting, with its default. The sections `cluster` and `node` are required. An environment variable such as
# REGISTRY_RAFT_SNAPSHOT_SIZE overrides its key. Configure the same value of a cluster-wide setting on every node.
# docs/reference/configuration.md describes the syntax of the values.
#
# Generated from the declarations of the settings by .ci/generate.

# Cluster. This section must be the same on every node when the cluster is bootstrapped. Later, `cluster.members` may
# differ while you add or move a node (docs/operations/members.md).
cluster:
  # The cluster id, which keeps nodes and clients of different clusters apart: 1 to 64 letters, digits, dots, dashes or
  # underscores.
  id: local
  # The voting members (docs/reference/configuration.md#list-the-members): 1, 3 or 5. Each has an id, which must never
  # be reused for another node, and the host at which other nodes and clients reach it.
  members:
    - id: n1
      host: 127.0.0.1
      # Each of these addresses overrides its default:
      # grpc: "127.0.0.1:7401"  # for gRPC clients
      # http: "127.0.0.1:7501"  # for HTTP clients
      # peer: "127.0.0.1:7701"  # for requests from other nodes
      # raft: "127.0.0.1:7601"  # for Raft

# This node.
node:
  # The id of this node in `cluster.members`, or a unique name for a replica.
  id: n1
  # The directory of the Raft log and the snapshots: on a local disk, and used by this node only. There is no shell
  # expansion: `~` and `$HOME` are rejected.
  data-dir: data/n1
  # The host to listen on. If empty, the node listens on the hosts of its addresses in `cluster.members`. Use `0.0.0.0`
  # for all interfaces, as in a container. A `peer` or `raft` address on loopback stays there.
  bind-host: ""
  # The availability zone, such as eu-1a. If a health check fails on this node, the node asks a second node to confirm
  # the failure, and prefers a node in another zone.
  zone: ""
  # The `host:port` of the HTTP API on a load balancer that uses only ready nodes, such as a Kubernetes Service. If set,
  # a node without a leader keeps its clients (docs/operations/load-balancer.md) while that address rejects new ones.
  balancer-address: ""
  # A replica (docs/operations/replicas.md) serves clients, but does not vote.
  role: voter  # voter or replica
  # The `host:port` of a replica's gRPC API.
  grpc-address: ""
  # The `host:port` of a replica's HTTP APIs, if any.
  http-address: ""

# Membership.
membership:
  # If a member restarts with an empty data directory, the cluster automatically removes that member and adds it again.
  # This requires that a majority of the members responds. The setting must be true on that member and on the leader.
  # See Replace a lost disk (docs/operations/members.md#replace-a-lost-disk).
  auto-replace: false  # true or false
  # For disposable clusters: whenever all members have empty data directories and this setting, they create a new
  # cluster without `registryctl cluster bootstrap` (docs/operations/members.md#bootstrap-a-cluster).
  allow-bootstrap: false  # true or false

# Read replicas.
replicas:
  # The number of replicas that the clients need. While fewer are ready, the leader suspends lease expiry
  # (docs/operations/replicas.md#if-replicas-fail). Set it on every voter.
  min-ready: 0  # 0 to 50

# Raft and snapshots.
raft:
  # A node without contact to a leader starts an election after a random time between this value and
  # `raft.election-timeout-max`. Shorter timeouts detect a failed leader sooner, but may mistake a pause for a failure.
  # The maximum must be at least 1.5 times the minimum.
  election-timeout-min: 500ms  # 100ms to 1m
  # The upper bound of the election timeout. After failed elections, a node waits longer.
  election-timeout-max: 1000ms  # 100ms to 2m
  # The timeout of a request between nodes.
  request-timeout: 2s  # 100ms to 1m
  # A snapshot is written after this many log entries. Lower snapshot thresholds mean faster starts but more disk
  # writes.
  snapshot-entries: 100000  # 100 to 10000000
  # A snapshot is written after this many bytes of log entries.
  snapshot-size: 64MB  # 1MB to 4GB
  # A snapshot is written after this time.
  snapshot-interval: 10m  # 1s to 24h
  # A snapshot is written after this many commands. A command is one write, or the batch of renewals from one
  # `lease.tick`. Under load, one log entry contains hundreds of commands. So that a node with a large state does not
  # write snapshots continuously, this threshold is ignored for a while after each snapshot: for 5 s, or for 20 times as
  # long as that snapshot took, whichever is longer. A node with a small state writes snapshots earlier, but not before
  # it has logged 500 entries, or a twentieth of this value if that is more.
  snapshot-commands: 10000  # 100 to 1000000000
  # The maximum size of a log segment file. The entries of the newest three segments are cached on the heap.
  log-segment-size: 4MB  # 2MB to 1GB
  # The number of log entries that are kept although the newest snapshot already covers them. A node that was briefly
  # unreachable can then catch up from the log, without downloading a full snapshot.
  preserved-log-entries: 20000  # 100 to 10000000

# Disk monitoring. See A disk is slow or fails (docs/operations/runbooks.md#a-disk-is-slow-or-fails).
disk:
  # The disk counts as slow if a write has been waiting for fsync for this long. A leader with a slow disk transfers
  # leadership to a node whose disk is not slow.
  slow-after: 1s  # 300ms to 1m
  # The disk counts as failed, and the node exits, if a write has been waiting this long. The value must be at least 3
  # times `disk.slow-after`.
  failed-after: 30s  # 2s to 1h

# Scheduled backups. See Backup and disaster recovery (docs/operations/backup.md).
backup:
  # A directory outside `data-dir`, preferably on another disk. Several nodes may share it. If empty, the node uses
  # `backups` beside `data-dir`, and limits it to a tenth of the file system. If `data-dir` is a mount point, or its
  # parent is not writable, the node uses `backups` inside `data-dir`.
  dir: ""
  # The time between two backups.
  interval: 1h  # 1s to 30d
  # The number of its own backups that this node normally retains. With 0, it takes none.
  keep: 24  # 0 to 1000

# Leases.
lease:
  # The interval at which a busy node writes renewals to the log, and leases are checked for expiry.
  tick: 50ms  # 5ms to 500ms
  # Cluster-wide: the grace period after a leader change, a stall or the overload of a node. No valid lease expires
  # during this period. After a leader change, it is at most one TTL, and otherwise at most 5s. Below 1s, it does not
  # protect against overload.
  grace: 5s  # 0ms to 5m

# Request deduplication. These settings are cluster-wide. The cluster retains the outcome of each write, so that a
# retry is idempotent.
requests:
  # The minimum time for which an outcome is retained, unless its client acknowledges it earlier.
  window: 10m  # 10m to 24h
  # The maximum size of the deduplication table, which has one entry for each client id and one for each retained
  # outcome. If the table is full, new writes are rejected. The data size limit also bounds the table, to one entry for
  # each 576 bytes.
  max-remembered: 1000000  # 1000 to 100000000

# Self-preservation. These settings are cluster-wide. They set the thresholds of self-preservation
# (docs/concepts/self-preservation.md), which keeps instances in responses after a mass expiry (*storm*).
storm:
  # During a mass expiry, a service enters self-preservation if it loses more than this percentage of its instances. 100
  # disables the feature.
  percent: 50  # 1 to 100
  # The minimum number of expired leases that counts as a mass expiry, in a zone or in the whole registry.
  min-lapses: 5  # 1 to 1000000
  # The duration after which self-preservation ends, unless an operator extends it.
  max-hold: 10m  # 1s to 24h

# Consistency check. The nodes compare digests of their state. A node that diverges from the majority stops serving.
agreement:
  # The number of log entries between two comparisons. At most two comparisons run per second. The value must be the
  # same on every node. A node with another value is left out of the comparison, and `registryctl cluster status`
  # reports this. Comparisons continue in an idle registry, because it still writes one log entry per second, or at
  # least two per second if it has leases.
  interval-entries: 20  # 1 to 100000

# Watches. Each node retains a history of recent changes in memory, from which interrupted watches resume. If a watch
# needs changes that are no longer in the history, it gets a snapshot instead.
watch:
  # The maximum number of changes in the history.
  history-changes: 100000  # 1 to 10000000
  # The approximate memory limit of the history. Old changes are dropped when either this limit or
  # `watch.history-changes` is reached.
  history-size: 64MB  # 1MB to 4GB
  # The maximum number of concurrent watches on this node. At the limit, a new watch evicts a watch
  # (docs/operations/sizing.md#fair-share-of-watches) of the caller that has the most, or is rejected if its own caller
  # has about as many.
  max-watches: 30000  # 1 to 1000000

# Key-value store.
kv:
  # Whether this node serves the key-value store. If this is empty, it does unless `consul.bridge` is set. Even if this
  # is false, the node replicates and retains the stored keys.
  enabled: ""  # true or false
  # Cluster-wide: the maximum total size of all keys and values.
  max-size: 32MB  # 1KB to 256MB
  # Cluster-wide: the maximum number of keys.
  max-keys: 50000  # 1 to 200000
  # Cluster-wide: the maximum size of one value.
  max-value-size: 512KB  # 1KB to 512KB
  # The maximum number of key writes per second in the whole cluster. The leader enforces this limit.
  max-writes-per-second: 200  # 1 to 1000000
  # The maximum number of bytes written to keys per second in the whole cluster, apart from small writes
  # (docs/operations/sizing.md#delayed-writes). The leader enforces this limit.
  max-write-size-per-second: 1MB  # 1KB to 1GB

# Federation. The links to remote clusters are replicated state, not settings. These keys apply to the mirrors on this
# node.
federation:
  # The age beyond which a mirror is stale. A stale mirror is still served, but failover prefers other clusters. The
  # node checks the age every 5 s, or every third of this time if that is shorter. A mirror is emptied once its remote
  # has denied access for this time.
  stale-after: 30s  # 1s to 1h
  # Whether the local instances stay first in the failover order (docs/guides/federation.md#failover-order) while this
  # node has no quorum.
  prefer-stale-local: false  # true or false
  # The maximum number of instances in all mirrors. A mirror that would exceed a limit keeps its last content and
  # becomes stale. It tries again after up to `federation.stale-after`, and then less often, down to once in ten times
  # that.
  max-instances: 250000  # 1 to 100000000
  # The maximum estimated heap usage of all mirrors, capped at a quarter of the heap. A mirror can need twice its size
  # while it receives a snapshot. A remote with an instance limit of its own may use 8 KiB per instance of that limit,
  # and at least 1 MiB.
  max-size: 512MB  # 1MB to 64GB

# Limits.
limits:
  # Cluster-wide: the maximum number of instances of one service.
  max-instances-per-service: 100000  # 1 to 1000000
  # Cluster-wide: the maximum number of instances in total.
  max-instances: 1000000  # 1 to 100000000
  # The highest limit on the size of all data (docs/operations/sizing.md#data-size) that this node allows. The cluster
  # uses the lowest value among its voters. `0B` derives it from the heap.
  max-data-size: 0B  # 0B to 1024GB
  # The maximum number of commands in each of this node's write queues (*lanes*). If a queue is full, it rejects further
  # writes.
  lane-commands: 20000  # 1 to 10000000
  # The capacity of each write queue in bytes.
  lane-size: 32MB  # 1MB to 4GB
  # The maximum size of a client request.
  max-request-size: 1MB  # 16KB to 1MB
  # The maximum number of concurrent calls and streams per connection.
  max-calls-per-connection: 1000  # 1 to 1000000
  # The maximum number of client connections, gRPC and HTTP combined. 0 means as many as fit into the heap. The limit on
  # open files also applies.
  max-connections: 0  # 0 to 10000000
  # The maximum number of connections from one IP address, capped at 90% of the total limit. Behind a proxy, all clients
  # share one address, unless the proxy uses the PROXY protocol.
  max-connections-per-address: 100000  # 1 to 10000000

# Running without security.
# A node that listens beyond loopback or has credentials needs (docs/operations/security.md) `tls.mode: required` and
# `auth.mode: closed`. This setting lets it start without them. Without access control, anyone who can reach its ports
# can read and change all data.
insecure: false  # true or false

# TLS. These settings apply to all ports but DNS. See Security (docs/operations/security.md). All files are in PEM
# format.
tls:
  # `accept` and `prefer` are the intermediate steps for enabling TLS without downtime, and accept both TLS and
  # plaintext. With `accept`, the node itself still connects to other nodes in plaintext.
  mode: "off"  # off, accept, prefer or required
  # The file with the node's certificate, followed by its chain. The certificate's only URI subject alternative name
  # must be `spiffe://CLUSTER/node/NODE`.
  cert: ""
  # The private key of that certificate.
  key: ""
  # The trusted root certificates for clients, and for nodes unless `tls.nodes-ca` is set.
  ca: ""
  # The trusted root certificates for nodes, if they differ from `tls.ca`.
  nodes-ca: ""
  # The interval at which the files are reloaded. Invalid files are not applied.
  reload-every: 10s  # 100ms to 1h
  # The age at which gRPC and Raft connections are re-established, so that certificates are verified again.
  connection-age: 1h  # 5s to 24h
  # The TLS implementation of the gRPC and HTTP ports. `boringssl` has cheaper handshakes, but does not support client
  # certificates with Ed25519 or P-521 keys. If it cannot be used, the node logs a warning and uses `jdk`.
  provider: jdk  # jdk or boringssl

# Authentication and access control. See Security (docs/operations/security.md).
auth:
  # `closed` enforces access control: callers need permissions. It requires `auth.operators`. If the leader has this
  # value, the whole cluster enforces access control. To stop enforcing access control
  # (docs/operations/security.md#enable-tls-and-access-control-without-downtime), remove the value from all nodes, and
  # then run `registryctl access open`.
  mode: open  # open or closed
  # A file of operator tokens: each line has a name and the SHA-256 of a token. These tokens have all permissions on
  # this node. The file is reloaded every `tls.reload-every`.
  operators: ""
  # IP addresses or CIDR blocks of load balancers, such as `[10.0.0.5, 10.1.0.0/24]`. Their `X-Forwarded-For` header
  # identifies the caller for Consul node names, rate limits and the audit log, over HTTP and gRPC. Each listed load
  # balancer must set or append the header in every request.
  trusted-proxies: ""
  # IP addresses or CIDR blocks of TCP load balancers that send a PROXY protocol header
  # (docs/operations/load-balancer.md#the-callers-address), version 1 or 2, to the client ports. The header identifies
  # the caller for Consul node names, connection and rate limits, consumers and the audit log. Each listed load balancer
  # must send it on every connection that it forwards. A header from another address is rejected.
  proxy-protocol-sources: ""
  # The required `iss` claim of JWTs, such as the URL of an OIDC provider.
  jwt-issuer: ""
  # The required `aud` claim of JWTs.
  jwt-audience: ""
  # The issuer's keys as a JWK set or SPIFFE bundle: a file or an https URL.
  jwt-keys: ""
  # A PEM file with the CA certificate that verifies the server in `auth.jwt-keys`. Without it, the JDK's trust store is
  # used.
  jwt-keys-ca: ""
  # A file with a bearer token that the node sends when it fetches `auth.jwt-keys`.
  jwt-keys-token-file: ""
  # The claim that grants apply to: the caller's name, or a list of groups or roles. Dots select a nested claim:
  # `realm_access.roles`.
  jwt-claim: sub
  # The claim with the user (docs/reference/credentials.md#the-user) whom the audit log, the history and overrides name.
  # It gives no permissions. Without it, the first of `preferred_username`, `email` and `sub` is used.
  jwt-user-claim: ""
  # Further issuers (docs/operations/security.md#several-issuers), as a list. Each entry has a `name`, and the seven
  # keys above without `jwt-`. Its callers are named `jwt@NAME:VALUE`. The environment variable takes the list as JSON
  # or YAML.
  jwt-issuers: ""

# Web UI.
ui:
  # Origins of load balancers (docs/guides/web-ui.md#use-the-ui-behind-a-load-balancer) at which people open the web UI,
  # such as `[https://registry.example.com]`. IP addresses, `localhost` and the host names of members need no entry. Any
  # page at a listed origin can send changes.
  origins: ""
  # The id of a public client at `auth.jwt-issuer`. It enables single sign-on (docs/guides/sign-on.md).
  oidc-client-id: ""
  # The `name` of the entry in `auth.jwt-issuers` at which users sign in, instead of `auth.jwt-issuer`.
  oidc-issuer: ""
  # The id of the public client for `registryctl login`, if it is not `ui.oidc-client-id`.
  oidc-cli-client-id: ""
  # The scopes to request in addition to `openid`.
  oidc-scopes: profile
  # Additional parameters of the authorization request, such as `[audience=registry]`. Anyone can read them.
  oidc-parameters: ""
  # The origin of the provider's token endpoint, if it is not that of the issuer.
  oidc-origins: ""

# Rate limits. Each rate limit (docs/operations/security.md#rate-limits) is the number of requests per second that one
# caller may send to this node. 0 means unlimited.
budget:
  # Read requests, including long polls.
  reads: 200000  # 0 to 10000000
  # Write requests.
  writes: 50000  # 0 to 10000000
  # Renewal requests, each with up to 10,000 leases.
  renewals: 200000  # 0 to 10000000
  # New watches and xDS streams.
  watches: 20000  # 0 to 10000000

# Audit log. The audit log (docs/operations/security.md#audit-log) records the writes that this node receives, except
# for renewals and requests that are malformed, exceed a rate limit or arrive before the node is ready.
audit:
  # The path of the audit log. If empty, the log is written to `audit.log` in the data directory, and records only
  # changes of tokens, grants and the access mode unless access control is enforced. The value `off` has the same effect
  # as an empty value, so it does not disable the log.
  file: ""
  # At this size the file is rotated to `FILE.1`, which replaces the previous `FILE.1`.
  max-size: 64MB  # 16KB to 1024GB

# Health checks. Any client that may register an instance can make the nodes probe its endpoints. See Restrict probe
# targets (docs/guides/checks.md#restrict-probe-targets).
checks:
  # The groups of addresses that health checks may probe, although they are blocked by default. The value must be the
  # same on every node. `loopback` is 127.0.0.0/8, ::1, 0.0.0.0 and ::. `link-local` is 169.254.0.0/16, fe80::/10 and
  # other well-known cloud metadata addresses. `nodes` is the ports of the cluster's own nodes. A health check of a
  # blocked address is critical.
  allow: ""

# Eureka API. These settings configure the Eureka API, which is served under `/eureka`, `/eureka/v2` and `/v2`.
# Clients pass a token as the password in their URL. See Eureka API (docs/reference/eureka-api.md) for the supported
# endpoints and the differences from Eureka.
eureka:
  # Serves the Eureka API.
  enabled: false  # true or false
  # The port of the Eureka API. 0 means the node's HTTP port. Eureka's default is 8761.
  port: 0  # 0 to 65535
  # The only namespace that Eureka clients see.
  namespace: default
  # The URLs of all servers of a Eureka cluster to replicate with, such as `https://user:password@eureka-1:8761/eureka`.
  # Must be the same on every node.
  peers: ""

# Consul API. These settings configure the Consul API, which consists of `/v1/agent`, `/v1/catalog`, `/v1/health`,
# `/v1/status`, `/v1/kv`, `/v1/txn`, `/v1/session`, `/v1/event` and `/v1/query/NAME/execute`. Connect is not
# supported. See Consul API (docs/reference/consul-api.md) for the supported endpoints, the limits and the differences
# from Consul.
consul:
  # Serves the Consul API.
  enabled: false  # true or false
  # The port of the Consul API. 0 means the node's HTTP port. Consul's default is 8500.
  port: 0  # 0 to 65535
  # The namespace of the requests that name none, or that name `default`.
  namespace: default
  # The URL of a Consul agent to synchronize the catalog with, such as `https://:TOKEN@consul-1:8500`. The value must be
  # the same on every node. Unless `kv.enabled` is set, requests for KV, sessions and events are forwarded to Consul
  # (docs/reference/consul-api.md#forwarding-to-consul). Read Migration (docs/guides/migrate.md#from-consul) before you
  # set this key.
  bridge: ""
  # The datacenter name in responses and in DNS names.
  datacenter: dc1
  # The Consul version that the API reports, as three numbers. Some clients enable features based on this version. For
  # example, Nomad needs 1.8.0. The setting does not change what the API supports.
  version: 1.8.0
  # Puts all callers without an agent on one Consul node of this name, as if they all called one Consul agent. If it is
  # empty, each caller's IP address is a node. The value must be the same on every voter and read replica. See One
  # shared node (docs/reference/consul-api.md#one-shared-node).
  shared-node-name: ""

# DNS. DNS is unencrypted and its callers are anonymous, so do not expose the port to the internet. The DNS guide
# (docs/guides/dns.md) explains the names, the records, and how to secure the port and forward queries to it.
dns:
  # Serves the DNS API.
  enabled: false  # true or false
  # The UDP and TCP port.
  port: 8600  # 1 to 65535
  # The namespace of the names that have no label `ns`.
  namespace: default
  # Up to 8 domains. Names have the form `SERVICE.service.DOMAIN`. See Names (docs/guides/dns.md#names).
  domain: consul
  # How long resolvers may cache a response, including NXDOMAIN; in whole seconds.
  ttl: 0s  # 0s to 1h
  # The maximum size of a UDP response, if the client supports it. A response of the default size is never fragmented.
  # See how many records fit (docs/guides/dns.md#large-services).
  max-udp-bytes: 1232  # 512 to 16384
  # Sets the truncation flag if a UDP response holds only some instances of a service, so that resolvers fetch all of
  # them over TCP. A resolver that cannot use TCP then fails. See Large services (docs/guides/dns.md#large-services).
  enable-truncate: false  # true or false
  # Omits instances that have a health check with the status warning.
  only-passing: false  # true or false
  # The multiplier for SRV weights. If you use HAProxy, set 256, because HAProxy divides SRV weights by 256. If a weight
  # would exceed 65535, all weights of the name are scaled down proportionally.
  weight-scale: 1  # 1 to 256
  # Up to 8 upstream resolvers, as IP or IP:PORT, for the host names of instances. If your clients query through
  # dnsmasq, they can resolve instances that have a host name only if this key is set.
  recursors: ""
  # The networks whose queries for other domains are forwarded to the recursors. Other callers get REFUSED for those
  # domains. An empty value means this default.
  recursion-clients: "127.0.0.0/8, ::1"

# xDS. The xDS API (docs/guides/xds.md) serves proxyless gRPC clients and Envoy on the gRPC port.
xds:
  # Serves the xDS API.
  enabled: false  # true or false
  # The minimum time between two updates of one service. Changes within it are sent together.
  push-interval: 100ms  # 1ms to 1m
  # The rate limit of all xDS responses of this node. Beyond it, clients get fewer updates, each with the newest state.
  max-push-size-per-second: 20MB  # 64KB to 1GB
  # The node closes its xDS streams if it has had no contact with a quorum for this long. `0s` serves data of any age.
  max-staleness: 15s  # 0s, or 3s to 1h
  # The maximum number of services that one Envoy receives. Use the same value on all nodes.
  max-services: 5000  # 1 to 20000

# Graceful shutdown. A graceful shutdown has four consecutive phases. Each key sets the timeout of one phase.
stop:
  # The time for moving clients to other nodes, if a load balancer checks /readyz. Set it to at least twice the time
  # that the load balancer needs to notice a failed check.
  handoff: 5s  # 0ms to 10m
  # The time for in-flight calls to complete.
  drain: 5s  # 0ms to 10m
  # The time for transferring leadership to another node.
  leadership: 3s  # 0ms to 1m
  # The time for closing all components, after which the process exits regardless.
  close: 10s  # 1s to 10m

# Logging.
log:
  # The format of the lines on standard output.
  format: text  # text or json
  # The lowest level that is logged.
  level: info  # trace, debug, info, warn or error
  # The duration from which a request is logged as slow (docs/operations/incidents.md#find-slow-requests).
  slow-request-threshold: 1s  # 0ms to 1h
