/**
 * The door for clients and servers of Netflix Eureka. An application is the service of its name in small letters, and what only Eureka
 * knows of an instance is kept as its origin. {@code Lifecycle} has the writes, {@code Fetches} the reads, and {@code PeerLink} the
 * replication with a Eureka cluster.
 */
@NullMarked
package io.serviceregistry.node.eureka;

import org.jspecify.annotations.NullMarked;
