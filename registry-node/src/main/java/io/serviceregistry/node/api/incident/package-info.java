/** Derives lost instances, mass expiries and the state of self-preservation from the replicated state. */
@NullMarked
package io.serviceregistry.node.api.incident;

import org.jspecify.annotations.NullMarked;
