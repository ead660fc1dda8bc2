/**
 * The registry's deterministic state machine: the same commands produce the same state and the same bytes on any machine, at any time.
 *
 * <p>The {@code kernel} applies commands to the domains {@code lease}, {@code catalog}, {@code access} and {@code cluster}. Each domain keeps
 * its tables and handlers in its own {@code state} package, and {@code core.state.RegistryState} assembles them.
 *
 * <p>Code in this package does not read a clock, use randomness, perform I/O or log. Mutable state is confined to the apply thread, and all
 * returned values are immutable.
 */
@NullMarked
package io.serviceregistry.node.core;

import org.jspecify.annotations.NullMarked;
