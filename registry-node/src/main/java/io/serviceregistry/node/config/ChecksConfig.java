package io.serviceregistry.node.config;

import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The section {@code checks}.
 *
 * @param allowed where this node probes although it is not safe everywhere
 */
public record ChecksConfig(Set<Allowance> allowed) {
    public static final String ALLOW = "checks.allow";

    /** Addresses that a node reaches, and whoever registers an instance may not. */
    public enum Allowance {
        LOOPBACK,
        LINK_LOCAL,
        NODES;

        /** As the configuration has it. */
        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        private static Allowance of(String word) {
            return Stream.of(values())
                    .filter(each -> each.word().equalsIgnoreCase(word.replace('_', '-')))
                    .findFirst()
                    .orElseThrow(() -> new ConfigException(
                            ALLOW, word, "any of loopback, link-local, nodes, as a list or with commas between them"));
        }
    }

    public ChecksConfig {
        allowed = Set.copyOf(allowed);
    }

    static ChecksConfig read(ConfigValues values) {
        return new ChecksConfig(values.list(ALLOW).stream().map(Allowance::of).collect(Collectors.toSet()));
    }
}
