package io.serviceregistry.cli.agent.definition;

import io.serviceregistry.checks.Schedule;
import io.serviceregistry.client.CheckStatus;

/**
 * One check of an instance.
 *
 * @param initial its status until there are results
 */
public record CheckDefinition(String name, Question question, Schedule schedule, CheckStatus initial) {}
