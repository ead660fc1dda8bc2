/**
 * Access to a node's data directory for robustness tests: reading the Raft log, tearing unsynced writes and corrupting files. The file
 * formats are parsed independently of the node's code.
 */
@NullMarked
package io.serviceregistry.bench.robustness.storage;

import org.jspecify.annotations.NullMarked;
