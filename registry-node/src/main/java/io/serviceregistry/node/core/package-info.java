/**
 * The registry's deterministic state machine: the same commands produce the same state and the same bytes on any machine, at any time.
 *
 * <p>Code in this package does not read a clock, use randomness, perform I/O or log. Mutable state is confined to the apply thread, and all
 * returned values are immutable.
 */
@NullMarked
package io.serviceregistry.node.core;

import org.jspecify.annotations.NullMarked;
