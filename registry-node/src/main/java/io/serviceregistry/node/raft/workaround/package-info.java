/**
 * Workarounds for defects of Ratis 3.3.1 in log replication, snapshot transfer and connection handling.
 * docs/internals/ratis.md lists each defect with its test.
 */
@NullMarked
package io.serviceregistry.node.raft.workaround;

import org.jspecify.annotations.NullMarked;
