/** The rules for suspending lease expiry, without state, clocks or threads. See docs/internals/expiry-suspension.md. */
@NullMarked
package io.serviceregistry.node.replication.suspension;

import org.jspecify.annotations.NullMarked;
