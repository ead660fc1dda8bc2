/**
 * An implementation of Netflix Eureka's REST API for its clients and peer servers. An application maps to the service with its name in
 * lower case, and Eureka-specific fields are stored in the instance's origin document. {@code EurekaInstanceWriter} handles writes, {@code EurekaFetchHandler}
 * reads, and {@code EurekaReplicationBatch} the replication from Eureka servers.
 */
@NullMarked
package io.serviceregistry.node.protocol.eureka;

import org.jspecify.annotations.NullMarked;
