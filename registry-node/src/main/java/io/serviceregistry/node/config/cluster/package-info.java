/**
 * The identity of a cluster and of the local node, the cluster's members with their addresses, and the configuration sections that
 * define them.
 */
@NullMarked
package io.serviceregistry.node.config.cluster;

import org.jspecify.annotations.NullMarked;
