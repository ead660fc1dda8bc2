/**
 * The simple HTTP API: endpoints such as {@code /register} and {@code /discover} that are compatible with the clients of minimal service
 * registries. They use the same state, leases and limits as every other API. See {@code docs/guides/http.md} for the calls.
 */
@NullMarked
package io.serviceregistry.node.protocol.simple;

import org.jspecify.annotations.NullMarked;
