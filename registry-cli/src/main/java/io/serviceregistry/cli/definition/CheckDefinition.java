package io.serviceregistry.cli.definition;

import io.serviceregistry.checks.ProbeSchedule;
import io.serviceregistry.client.CheckStatus;

/**
 * The definition of one health check of an instance.
 *
 * @param initial the status of the check until it has results
 * @param tags the tags that the instance has only while the check passes
 */
public record CheckDefinition(
        String name, CheckKind kind, ProbeSchedule schedule, CheckStatus initial, DefinedTags tags) {
    /** Creates the definition of a check without tags. */
    public CheckDefinition(String name, CheckKind kind, ProbeSchedule schedule, CheckStatus initial) {
        this(name, kind, schedule, initial, DefinedTags.NONE);
    }

    /** Returns true unless the check has tags. Such a check decides nothing else, and the registry never sees its result. */
    public boolean decidesHealth() {
        return tags.isEmpty();
    }
}
