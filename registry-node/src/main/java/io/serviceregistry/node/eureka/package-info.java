/**
 * An implementation of Netflix Eureka's REST API for its clients and peer servers. An application maps to the service with its name in
 * lower case, and Eureka-specific fields are stored in the instance's origin document. {@code Lifecycle} handles writes, {@code Fetches}
 * reads, and {@code Batch} the replication from Eureka servers.
 */
@NullMarked
package io.serviceregistry.node.eureka;

import org.jspecify.annotations.NullMarked;
