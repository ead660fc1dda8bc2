package io.serviceregistry.cli.definition;

import io.serviceregistry.client.Check;
import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The definition of one instance that the agent registers and health-checks.
 *
 * @param spec the instance to register, without the results and tags of its checks
 * @param location the human-readable location of the definition, such as a file and line
 * @param incarnation a number that changes at each restart of the instance's process, or 0 if the source cannot detect restarts
 */
public record InstanceDefinition(InstanceSpec spec, List<CheckDefinition> checks, String location, long incarnation) {
    /** Creates a definition without an incarnation. */
    public InstanceDefinition(InstanceSpec spec, List<CheckDefinition> checks, String location) {
        this(spec, checks, location, 0);
    }

    public InstanceDefinition {
        checks = List.copyOf(checks);
    }

    public InstanceKey key() {
        return spec.key();
    }

    /** Returns the spec to register while the checks have these results. A tag of several checks needs all of them to pass. */
    public InstanceSpec specWith(List<Check> results) {
        List<Check> health = new ArrayList<>(results);
        DefinedTags tags = allTags();
        for (CheckDefinition check : checks) {
            if (!check.decidesHealth()) {
                Predicate<Check> own = result -> result.name().equals(check.name());
                health.removeIf(own);
                if (results.stream().filter(own).noneMatch(result -> result.status() == CheckStatus.PASSING)) {
                    tags = tags.minus(check.tags());
                }
            }
        }
        return tags.applyTo(spec).withChecks(health);
    }

    /** Returns the tags of the instance and of all its checks. */
    DefinedTags allTags() {
        return checks.stream().map(CheckDefinition::tags).reduce(DefinedTags.of(spec), DefinedTags::plus);
    }
}
