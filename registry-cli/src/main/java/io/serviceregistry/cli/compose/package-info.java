/**
 * Operates a cluster that runs under Docker Compose: finds the nodes' containers, stops and starts them, and injects faults. Uses the same
 * command-line tools as operators, and gets the cluster status by running registryctl inside a node's container.
 */
@NullMarked
package io.serviceregistry.cli.compose;

import org.jspecify.annotations.NullMarked;
