/** Assembles a node's engine from the applied state, the write and read paths, and the leader tasks. */
@NullMarked
package io.serviceregistry.node.engine;

import org.jspecify.annotations.NullMarked;
