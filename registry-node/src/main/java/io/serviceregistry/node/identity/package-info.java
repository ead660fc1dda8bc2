/**
 * Identifies a cluster by its bootstrap and a voter by its data directory, and rejects nodes that only have the right name (ADR 0033).
 * The transports carry the {@link io.serviceregistry.node.identity.IdentityHeader} as opaque text.
 */
@NullMarked
package io.serviceregistry.node.identity;

import org.jspecify.annotations.NullMarked;
