# Every key of a node's configuration, with its default. A node needs the sections `cluster` and `node`; everything
# else may be left out, or left empty. A key that is not listed here is an error, and so is a value that breaks its rule:
# the node says which and does not start.
#
# Durations are whole numbers with their units: 500ms, 5s, 10m, 1h30m, 7d. Sizes too: 512KB, 64MB, 1GB, in powers of
# 1,024. The file is one YAML document in UTF-8. Every value is read as it is typed: 010 is the name 010 or the number
# ten. Only null and ~ mean unset, and no variable is expanded. A key that takes several values accepts a list, [a, b], or
# a text with commas between them. The node logs a warning at its start for each value whose meaning is doubtful.
#
# An environment variable overrides each key: its path in capitals, with REGISTRY_ before it and an underscore for every
# dot and dash, such as REGISTRY_NODE_ID or REGISTRY_RAFT_SNAPSHOT_SIZE. The members are one variable:
# REGISTRY_CLUSTER_MEMBERS="n1=10.0.0.1:7401,10.0.0.1:7701,10.0.0.1:7601;n2=..." (id=grpc,peer,raft,http).
# An empty variable is as good as none, but for REGISTRY_NODE_BIND_HOST.

# The same on every node.
cluster:
  # Names the cluster, so that nodes and clients of different clusters do not mix: 1..64 of [A-Za-z0-9._-].
  id: local
  # The nodes that vote: 1, 3 or 5. Two and four work, but survive the loss of no more nodes than one and three.
  # Each has an id, 1..64 of [A-Za-z0-9._-], and addresses, host:port, at which the others and the clients reach it:
  # three, and one for HTTP, without which it takes no calls by HTTP. No address may be given twice.
  members:
    - id: n1                  # never used for another node, even after this one is gone
      grpc: "127.0.0.1:7401"  # for clients
      http: "127.0.0.1:7501"  # for clients by HTTP; may be left out
      peer: "127.0.0.1:7701"  # for the other nodes
      raft: "127.0.0.1:7601"  # for Raft: open to the other nodes only

# This node alone.
node:
  # Which of the members it is.
  id: n1
  # Where the log and the snapshots are: a directory of this node alone, on a local disk. No shell looks at it: ~ and $HOME
  # are refused.
  data-dir: data/n1
  # Where it listens. Empty: at the hosts of its addresses above. 0.0.0.0: everywhere, as in a container.
  bind-host: ""
  # Where it stands, such as eu-1a. A node of another zone, if one serves, confirms the checks that this one finds critical.
  zone: ""

membership:
  # Replaces a member that returns with an empty data directory, if a majority of the members responds. It must be true on
  # that member and on the leader. See "Replace a lost disk" in docs/members.md.
  auto-replace: false

raft:
  # A node that hears nothing from a leader stands for election after a time between these two. Shorter finds a dead
  # leader sooner; too short takes a pause for a death. The maximum is at least 1.5 times the minimum.
  election-timeout-min: 500ms   # 100ms..1m
  election-timeout-max: 1000ms  # 100ms..2m
  # How long a call between nodes may take before it is given up.
  request-timeout: 2s           # 100ms..1m
  # A snapshot is written when any of these is reached. More often: faster starts, more writing.
  snapshot-entries: 100000      # 100..10000000
  snapshot-size: 64MB           # 1MB..4GB, of log
  snapshot-interval: 10m        # 1s..24h
  # Also after so many commands: under load one entry holds hundreds, and the renewals of one tick are one command. Such a
  # snapshot waits for 5 s, or 20 times as long as the previous one took to write: a large state is not written all the time.
  snapshot-commands: 10000      # 100..1000000000
  # The log is a sequence of files of this size. The entries of the newest three are cached on the heap.
  log-segment-size: 4MB         # 2MB..1GB
  # So many entries are kept before the newest snapshot, so that a node that was away for a short while catches up from
  # the log instead of a whole snapshot.
  preserved-log-entries: 20000  # 100..10000000

# What this node thinks of its disk: see "A disk is slow or fails" in docs/runbooks.md.
disk:
  # The disk is slow when something has not been on it for this long. A leader whose disk is slow hands leadership to a node
  # whose disk is not.
  slow-after: 1s                # 300ms..1m
  # The disk has failed when something has not been on it for this long: the node ends. At least 3 times slow-after.
  failed-after: 30s             # 2s..1h

# Scheduled backups: see docs/backup.md.
backup:
  # A directory outside data-dir, preferably on another disk. Several nodes may share it. Empty: no scheduled backups.
  dir: ""
  interval: 1h  # 1s..30d
  # How many of its own backups this node retains.
  keep: 24      # 1..1000

lease:
  # How often the renewals that arrived are written, and lapses looked for.
  tick: 50ms                    # 5ms..500ms
  # For the cluster: the time after a change of leader in which no lease lapses that was alive before it.
  grace: 5s                     # 0ms..5m

# What follows as "for the cluster" is decided by the node that leads: it travels in the log, and every node obeys. Give
# all nodes the same.

# For the cluster: how outcomes are remembered, so that a repeated request takes effect once.
requests:
  # How long at least. Clients are promised ten minutes.
  window: 10m                   # 10m..24h
  # The most clients and outcomes remembered; beyond that, new writes are refused.
  max-remembered: 1000000       # 1000..100000000

# For the cluster: when most of a zone, or of the registry, falls silent at once, the network is to blame rather than the instances. Services
# that lose too many by it are held: their lapsed instances stay in healthy answers, labelled, and are not removed.
storm:
  # A service is held when it loses more than this share of its instances. 100 turns the governor off.
  percent: 50                   # 1..100
  # Fewer lapses are never the silence of a zone.
  min-lapses: 5                 # 1..1000000
  # The longest hold.
  max-hold: 10m                 # 1s..24h

# How often the nodes compare their states. One whose state differs from that of the majority stops serving.
agreement:
  # After every so many entries of the log, but at most twice a second. The same on every node: a node with another number
  # is not compared, and `registryctl cluster status` says so. An idle registry has one entry a second, one with leases
  # at least two.
  interval-entries: 20          # 1..100000

# The changes that this node keeps in memory. A watch that broke off is resumed from them; one that is further behind gets a
# snapshot.
watch:
  history-changes: 100000       # 1..10000000
  # What they may take, roughly; whichever is reached first.
  history-size: 64MB            # 1MB..4GB
  # The most watches that this node has open. At the limit, callers get equal shares.
  max-watches: 10000            # 1..1000000

limits:
  # For the cluster.
  max-instances-per-service: 100000  # 1..1000000
  max-instances: 1000000             # 1..100000000
  # What may wait in each lane of this node before more is refused.
  lane-commands: 20000               # 1..10000000
  lane-size: 32MB                    # 1MB..4GB
  # The largest request of a client.
  max-request-size: 1MB              # 16KB..1MB
  # The most calls and streams that one connection may have open.
  max-calls-per-connection: 1000     # 1..1000000
  # Of clients, by gRPC and HTTP together. 0 means as many as fit into the heap. The limit of open files bounds it too.
  max-connections: 0                 # 0..10000000
  # Never more than nine tenths of all. Behind a proxy all clients have one address.
  max-connections-per-address: 100000  # 1..10000000

# TLS on all ports: docs/security.md. The files are PEM.
tls:
  # "accept" and "prefer" take plaintext too: steps for a cluster that serves.
  mode: "off"                   # off, accept, prefer or required
  # The node's certificate, with the one URI spiffe://CLUSTER/node/NODE, and its chain.
  cert: ""
  key: ""
  # The roots that vouch for certificates.
  ca: ""
  # The roots that vouch for nodes, if they are others.
  nodes-ca: ""
  # How often the files are read. Wrong ones are not taken.
  reload-every: 10s             # 100ms..1h
  # When connections of gRPC and Raft are made anew, and certificates shown again.
  connection-age: 1h            # 5s..24h

# Who calls; see docs/security.md.
auth:
  # "closed": callers need rights. A leader with it closes the whole registry; only an operator opens it again.
  mode: open                    # open or closed
  # A file with lines of a name and the SHA-256 of a token. These tokens may do everything through this node.
  # It is read as often as the files of TLS.
  operators: ""
  # IP addresses or CIDR blocks of load balancers, such as [10.0.0.5, 10.1.0.0/24]. Their X-Forwarded-For header names the caller for
  # Consul node names, rate limits and the audit log, by HTTP and gRPC. Each must set or append the header in every request.
  trusted-proxies: ""
  # JWTs with this "iss" and "aud" name callers.
  jwt-issuer: ""
  jwt-audience: ""
  # The issuer's keys as a JWK set: a file or an https URL.
  jwt-keys: ""
  # A PEM file with the CA of that URL. Without it, the JDK's trust store is used.
  jwt-keys-ca: ""
  # A file with a bearer token for that URL.
  jwt-keys-token-file: ""
  # The claim with the caller's name, or with a list of names. Dots name a nested claim: realm_access.roles.
  jwt-claim: sub

# Calls a second of one caller at this node; each address counts as one anonymous caller. 0 means any number.
budget:
  reads: 200000                 # 0..10000000
  writes: 50000                 # 0..10000000
  # Requests, each with up to 10,000 leases.
  renewals: 200000              # 0..10000000
  # Watches that begin, and long polls.
  watches: 20000                # 0..10000000

# A line of JSON for each change that a caller asks this node for.
audit:
  # Without a file the lines go to audit.log in the data directory, while the registry is closed. "off" is the same as "".
  file: ""
  # At this size the file becomes FILE.1, in place of the former one.
  max-size: 64MB                # 16KB..1024GB

# The probes that nodes run. Whoever may register an instance can have them send a request to its endpoints.
checks:
  # What is probed only if listed here; the same on every node. A check of such an address is critical otherwise.
  #   loopback     127.0.0.0/8, ::1, 0.0.0.0 and ::
  #   link-local   169.254.0.0/16, fe80::/10, and other well-known metadata addresses of clouds
  #   nodes        the ports of this cluster's nodes, on their machines
  allow: ""

# `registryctl cluster up --all-apis` enables the next three APIs in a local cluster. Variables work too: REGISTRY_DNS_ENABLED=true.
# A door with a port of its own answers there alone.

# For clients of Eureka, under /eureka, /eureka/v2 and /v2. A token is the password in their URL.
eureka:
  enabled: false
  # 0 means the HTTP port. A port of its own has the same host, TLS and limits; Eureka's is 8761.
  port: 0                       # 0..65535
  # The one namespace that these clients see.
  namespace: default
  # All servers of a Eureka cluster to replicate with, the same on every node:
  # ["http://user:password@eureka-1:8761/eureka", "http://user:password@eureka-2:8761/eureka"]
  peers: ""

# For clients of Consul: /v1/agent, /v1/catalog, /v1/health and /v1/status. Connect is not served.
#  - An instance has the id NODE/ID. NODE is the caller's address, the header X-Registry-Node, or NAME of the prefix /_node/NAME.
#    An instance of another door has its host as its node.
#  - The first TTL check of up to 24h is the lease. HTTP, TCP and gRPC checks are run by the cluster; localhost in them means the caller's address.
#  - Refused with 400: checks of nodes, scripts and other kinds, Body, TLSServerName, FailuresBeforeWarning,
#    and "matches" in a filter. A registration above 64 KiB too. ?near orders nothing.
#  - A TTL and an Interval are at least 1s, a Timeout at most 60s, DeregisterCriticalServiceAfter between 1m and 7 days.
#  - Maintenance is the status OUT_OF_SERVICE, Meta.zone the zone, Meta.secure=true means https, and a weight of 1 is 100 here.
#  - Ending maintenance also lifts an operator's override of the instance if the caller may operate, as everybody may in an open
#    registry. Otherwise the answer is 200 too, and the override stays.
#  - Weights.Warning counts here and in DNS. Other doors see a service without a Port at 80 or 443, only tags of visible ASCII
#    without spaces, and 8 KiB of Meta.
#  - Orders and orders are two services. A query ignores letter case only if no service has its very name; rights never do.
#  - KV, sessions and events are forwarded to the bridge. Without one, reads find nothing and writes get 400; both log a warning.
#  - A closed registry refuses Consul's former tokens. To a caller without a token, status/leader names the node that he has asked.
#  - As many blocking queries may wait as watch.max-watches says.
consul:
  enabled: false
  # 0 means the HTTP port; Consul's is 8500.
  port: 0                       # 0..65535
  namespace: default
  # The URL of a Consul agent to exchange catalogs with, the same on every node: http://:TOKEN@consul-1:8500. The token must write
  # all services and nodes. Whoever may register in Consul then registers here. Copies in Consul stand on nodes named registry-*.
  # Requests for KV, sessions and events are forwarded with this token: limit it to the keys that callers may use (docs/migrate.md).
  # Copies stay as they are when the bridge is taken away; PUT /v1/catalog/deregister removes them on either side.
  bridge: ""
  # In answers, and in names of DNS.
  datacenter: dc1

# DNS over UDP and TCP, in plaintext whatever tls.mode says. Its callers are anonymous. Keep the port off the internet: answers are
# larger than questions. A node that binds 0.0.0.0 sends UDP from the address of its route to the client; clients must ask that one.
dns:
  enabled: false
  port: 8600                    # 1..65535
  namespace: default
  # Names are SERVICE.service.DOMAIN. A list of up to 8. A resolver before the nodes must forward whole names, without
  # strict QNAME minimisation: api.service.consul is NXDOMAIN even where shop.api.service.consul exists.
  # The nodes are no service: try the door with a question for the SOA of the domain, not for consul.service.consul.
  domain: consul
  # How long resolvers may keep an answer, also NXDOMAIN; in whole seconds.
  ttl: 0s                       # 0s..1h
  # The largest datagram, if the client takes it. 1232 bytes are never fragmented, and hold 19 SRV records; TCP holds about 850.
  # A larger service gets a random subset.
  max-udp-bytes: 1232           # 512..16384
  # Leaves out instances with a warning check.
  only-passing: false
  # Multiplies the weights of SRV. HAProxy divides them by 256, so set 256 for it. Where one would exceed 65535, all weights of
  # the name shrink in proportion.
  weight-scale: 1               # 1..256
  # Up to 8 resolvers, as IP or IP:PORT, for the host names of instances. Behind dnsmasq, such instances resolve only with a recursor.
  recursors: ""
  # The networks whose queries for other domains are forwarded to the recursors. Other callers get REFUSED for those domains.
  # An empty value means this default.
  recursion-clients: 127.0.0.0/8, ::1

# How long each step of stopping may take, one after the other.
stop:
  # For the calls under way to end.
  drain: 5s                     # 0ms..10m
  # For another node to take over the leadership.
  leadership: 3s                # 0ms..1m
  # For everything to close before the process ends anyway.
  close: 10s                    # 1s..10m

# The node's own log.
log:
  format: text                  # text or json
  level: info                   # trace, debug, info, warn or error
