/** Tables and command handlers of the lease domain. */
@NullMarked
package io.serviceregistry.node.core.lease.state;

import org.jspecify.annotations.NullMarked;
