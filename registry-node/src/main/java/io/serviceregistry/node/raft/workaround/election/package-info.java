/** Workarounds for defects of Ratis 3.3.1 in leader election. docs/internals/ratis.md lists each defect with its test. */
@NullMarked
package io.serviceregistry.node.raft.workaround.election;

import org.jspecify.annotations.NullMarked;
