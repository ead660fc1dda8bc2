/** Access to the private members of Ratis that the storage and the workarounds need. */
@NullMarked
package io.serviceregistry.node.raft.reflect;

import org.jspecify.annotations.NullMarked;
