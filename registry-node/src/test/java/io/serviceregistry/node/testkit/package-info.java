/** Shared test support: fixtures, fakes, a driver for the state machine, seeded random logs, and invariant checks. */
@NullMarked
package io.serviceregistry.node.testkit;

import org.jspecify.annotations.NullMarked;
