/**
 * The Raft files on disk: log segments, snapshots, term and vote, and the marks that detect lost entries. Checks and repairs them at
 * startup, and reads or writes them offline for salvage, export and restore. Adds the durability guarantees that Ratis lacks.
 */
@NullMarked
package io.serviceregistry.node.raft.storage;

import org.jspecify.annotations.NullMarked;
