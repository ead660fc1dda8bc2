/**
 * The checks that the cluster runs. Each has one owner among the nodes that serve, and is critical only when a second node finds the
 * same. Nothing of this is in the log but the changes that owners report.
 */
@NullMarked
package io.serviceregistry.node.checks;

import org.jspecify.annotations.NullMarked;
