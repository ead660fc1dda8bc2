package io.serviceregistry.node.dns;

/** An A, AAAA or CNAME record in a CNAME chain. Its owner name is the target of the previous CNAME, or else the start of the chain. */
record HostRecord(Host host, int ttlSeconds) {}
