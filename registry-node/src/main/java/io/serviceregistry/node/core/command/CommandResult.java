package io.serviceregistry.node.core.command;

/** The outcome of a command and the log position at which it was applied. A retry receives the result of the first attempt. */
public record CommandResult(CommandPosition position, CommandOutcome outcome) {}
