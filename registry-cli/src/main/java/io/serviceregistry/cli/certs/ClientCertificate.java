package io.serviceregistry.cli.certs;

import java.time.Instant;

/** The identity and expiry time of a client certificate. */
public record ClientCertificate(WorkloadIdentity workload, Instant expiresAt) {}
