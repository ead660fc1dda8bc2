/** Assembles one node's replica of the registry from the applied state, the write and read paths, and the leader tasks. */
@NullMarked
package io.serviceregistry.node.replica;

import org.jspecify.annotations.NullMarked;
