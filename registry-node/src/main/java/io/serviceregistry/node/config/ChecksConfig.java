package io.serviceregistry.node.config;

import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Health check settings: the configuration section {@code checks}.
 *
 * @param allowed the restricted kinds of address to which this node may send probes
 */
public record ChecksConfig(Set<Allowance> allowed) {
    public static final String ALLOW = "checks.allow";

    /** A kind of address that is not probed by default, because a node can reach it but a client that registers an instance might not. */
    public enum Allowance {
        LOOPBACK,
        LINK_LOCAL,
        NODES;

        /** Returns the name as it is written in the configuration. */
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
