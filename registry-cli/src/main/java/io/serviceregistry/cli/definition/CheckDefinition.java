package io.serviceregistry.cli.definition;

import io.serviceregistry.checks.ProbeSchedule;
import io.serviceregistry.client.CheckStatus;

/**
 * The definition of one health check of an instance.
 *
 * @param initial the status of the check until it has results
 */
public record CheckDefinition(String name, CheckKind kind, ProbeSchedule schedule, CheckStatus initial) {}
