package io.serviceregistry.node.protocol.dns.wire;

/** An A, AAAA or CNAME record in a CNAME chain. Its owner name is the target of the previous CNAME, or else the start of the chain. */
public record HostRecord(DnsHost host, int ttlSeconds) {}
