package io.serviceregistry.node.core.command;

/**
 * The position in the log at which a command was applied.
 *
 * @param revision the revision immediately after the command
 * @param commandIndex the zero-based index of the command in its log entry
 * @param timeMillis the registry time of the log entry
 */
public record CommandPosition(long revision, long logIndex, int commandIndex, long timeMillis) {}
