/**
 * The commands stored in the Raft log, and their outcomes. A new command needs a record here, a method in {@code Command.Visitor}, and its
 * implementation in the state machine.
 */
@NullMarked
package io.serviceregistry.node.core.command;

import org.jspecify.annotations.NullMarked;
