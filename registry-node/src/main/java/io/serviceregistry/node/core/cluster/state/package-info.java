/** State and command handlers of the cluster domain. */
@NullMarked
package io.serviceregistry.node.core.cluster.state;

import org.jspecify.annotations.NullMarked;
