/**
 * A sequential reference model of the registry's state machine, as specified in docs/internals/model.md. It shares no code with the node, so that a
 * bug in the node is not repeated here, and favors readability over speed. Not thread-safe.
 */
@NullMarked
package io.serviceregistry.bench.robustness.model;

import org.jspecify.annotations.NullMarked;
