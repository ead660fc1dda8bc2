package io.serviceregistry.cli.certs;

import java.time.Instant;

/**
 * What a client's certificate says.
 *
 * @param workload whose it is
 * @param expiresAt when it ends
 */
public record ClientCertificate(Workload workload, Instant expiresAt) {}
