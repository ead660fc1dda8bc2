package io.serviceregistry.client.lock;

import java.time.Duration;

/**
 * An open session of any client, as the registry reports it.
 *
 * @param id the id of the session
 * @param name the name of the session, which need not be unique
 * @param ttl the TTL, or zero for a session of the Consul API that has none
 */
public record SessionSummary(long id, String name, Duration ttl) {}
