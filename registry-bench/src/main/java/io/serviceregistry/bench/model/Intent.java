package io.serviceregistry.bench.model;

import io.serviceregistry.proto.log.v1.Status;

/**
 * A status override in the model.
 *
 * @param endsAtMillis the registry time at which the override expires, or 0 for never
 */
record Intent(Scope scope, Status status, String reason, String owner, long endsAtMillis) {
    boolean endedAt(long nowMillis) {
        return endsAtMillis != 0 && endsAtMillis <= nowMillis;
    }
}
