package io.serviceregistry.node.dns;

/** An A, AAAA or CNAME record in a chain. Its owner is the target of the CNAME before it, or else the name that the chain starts at. */
record HostRecord(Host host, int ttlSeconds) {}
