/** The status and readiness of this node and its peers, and the interfaces through which API operations reach the cluster. */
@NullMarked
package io.serviceregistry.node.api.cluster;

import org.jspecify.annotations.NullMarked;
