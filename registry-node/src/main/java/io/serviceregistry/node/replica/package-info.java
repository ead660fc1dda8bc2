/** The parts of a read replica that take the place of Raft. The subpackage {@code source} has their counterparts on a voter. */
@NullMarked
package io.serviceregistry.node.replica;

import org.jspecify.annotations.NullMarked;
