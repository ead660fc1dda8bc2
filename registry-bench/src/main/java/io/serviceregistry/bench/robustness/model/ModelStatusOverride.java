package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.proto.log.v1.Status;

/**
 * A status override in the model.
 *
 * @param expiresAtMillis the registry time at which the override expires, or 0 for never
 */
record ModelStatusOverride(
        ModelOverrideScope scope, Status status, String reason, String owner, long expiresAtMillis) {}
