/**
 * Renewals gathered by tick on every node; on the leader, the duties that find who is silent or stays critical, and only propose.
 */
@NullMarked
package io.serviceregistry.node.lease;

import org.jspecify.annotations.NullMarked;
