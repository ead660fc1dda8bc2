package io.serviceregistry.node.config;

import java.util.Locale;

/**
 * The section {@code dns}.
 *
 * @param domain in small letters, without a dot at either end
 */
public record DnsConfig(DoorConfig door, String domain) {
    static final String DOMAIN = "dns.domain";
    static final String LABEL = "[a-z0-9_-]{1,63}";

    /** Leaves half of the 253 characters of a name to what stands before it. */
    private static final int MAX_DOMAIN = 128;

    public DnsConfig {
        Range.check(door.portKey(), door.port(), 1, DoorConfig.MAX_PORT);
        if (domain.length() > MAX_DOMAIN || !domain.matches(LABEL + "(\\." + LABEL + ")*")) {
            throw new ConfigException(
                    DOMAIN, domain, "a domain of at most " + MAX_DOMAIN + " characters, such as registry.internal");
        }
    }

    static DnsConfig read(ConfigValues values) {
        return new DnsConfig(
                DoorConfig.read("dns", values),
                values.text(DOMAIN).toLowerCase(Locale.ROOT).replaceAll("^\\.|\\.$", ""));
    }
}
