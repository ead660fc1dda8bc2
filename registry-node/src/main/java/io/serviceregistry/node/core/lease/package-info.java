/** Values and commands of the lease domain, which grants, renews and expires leases. */
@NullMarked
package io.serviceregistry.node.core.lease;

import org.jspecify.annotations.NullMarked;
