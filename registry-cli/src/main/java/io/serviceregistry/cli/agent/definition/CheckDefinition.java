package io.serviceregistry.cli.agent.definition;

import io.serviceregistry.checks.Schedule;
import io.serviceregistry.client.CheckStatus;

/**
 * The definition of one health check of an instance.
 *
 * @param initial the status of the check until it has results
 */
public record CheckDefinition(String name, Question question, Schedule schedule, CheckStatus initial) {}
