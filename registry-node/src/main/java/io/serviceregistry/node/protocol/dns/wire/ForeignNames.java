package io.serviceregistry.node.protocol.dns.wire;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Recognizes the full host names to which a resolver has appended an entry of its search list, such as {@code api.example.com} in
 * {@code api.example.com.service.consul}. Immutable.
 *
 * <p>Most top-level domains are also ordinary service names, such as {@code shop} or {@code pg}. Only those that are not count everywhere.
 * A few others, and the country codes, count after two labels, where they are unlikely to be a service with its tag.
 *
 * @param domains the domains of the DNS server, whose names are subject to the search list too
 */
record ForeignNames(List<DnsName> domains) {
    private static final Set<String> UNAMBIGUOUS =
            Set.of("com", "net", "org", "edu", "gov", "mil", "io", "arpa", "internal", "local", "localdomain", "lan");

    private static final Set<String> AMBIGUOUS = Stream.concat(
                    Stream.of(Locale.getISOCountries()).map(country -> country.toLowerCase(Locale.ROOT)),
                    Stream.of("uk", "eu", "app", "biz", "cloud", "corp", "dev", "info"))
            .collect(Collectors.toUnmodifiableSet());

    /** Returns true if labels in lower case are a full host name, rather than a service with its tag or the short name of a node. */
    boolean contains(List<String> labels) {
        int count = labels.size();
        return hasUnambiguousEnding(labels)
                || (count > 2
                        && AMBIGUOUS.contains(labels.get(count - 1))
                        && !labels.get(count - 2).chars().allMatch(Character::isDigit)); // the end of a tag, as in v1.2
    }

    /** Returns true if labels in lower case are a full host name whose last label cannot be mistaken for a datacenter. */
    boolean hasUnambiguousEnding(List<String> labels) {
        int count = labels.size();
        return (count > 1 && UNAMBIGUOUS.contains(labels.get(count - 1)))
                || (count > 2 && domains.stream().anyMatch(new DnsName(labels)::isWithin));
    }
}
