package io.serviceregistry.node.config;

import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * Settings of the DNS server: the configuration section {@code dns}.
 *
 * @param domains the served domains, in lower case and without leading or trailing dots
 * @param datacenter the value of {@code consul.datacenter}
 */
public record DnsConfig(
        DoorConfig door,
        List<String> domains,
        String datacenter,
        Duration ttl,
        int maxUdpBytes,
        boolean onlyPassing,
        int weightScale,
        RecursionConfig recursion) {
    static final String DOMAIN = "dns.domain";
    static final String TTL = "dns.ttl";
    static final String MAX_UDP_BYTES = "dns.max-udp-bytes";
    static final String ONLY_PASSING = "dns.only-passing";
    static final String WEIGHT_SCALE = "dns.weight-scale";
    static final String LABEL = "[a-z0-9_-]{1,63}";

    /** Maximum length of a domain. Leaves half of the 253 characters of a DNS name for the labels before the domain. */
    private static final int MAX_DOMAIN = 128;

    /** The number of domains is limited because every query is compared with each of them. */
    private static final int MAX_DOMAINS = 8;

    public DnsConfig {
        domains = List.copyOf(domains);
        Range.check(door.portKey(), door.port(), 1, DoorConfig.MAX_PORT);
        if (domains.isEmpty() || domains.size() > MAX_DOMAINS) {
            throw new ConfigException(DOMAIN, domains.size(), "1 to " + MAX_DOMAINS + " domains");
        }
        for (String domain : domains) {
            if (domain.length() > MAX_DOMAIN || !domain.matches(LABEL + "(\\." + LABEL + ")*")) {
                throw new ConfigException(
                        DOMAIN, domain, "a domain of at most " + MAX_DOMAIN + " characters, such as registry.internal");
            }
        }
        Range.check(TTL, ttl, "0s", "1h");
        if (ttl.toMillisPart() != 0) {
            throw new ConfigException(TTL, DurationText.format(ttl), "whole seconds");
        }
        Range.check(MAX_UDP_BYTES, maxUdpBytes, 512, 16_384);
        Range.check(WEIGHT_SCALE, weightScale, 1, 256);
    }

    static DnsConfig read(ConfigValues values) {
        return new DnsConfig(
                DoorConfig.read("dns", values),
                values.list(DOMAIN).stream()
                        .map(domain -> domain.toLowerCase(Locale.ROOT).replaceAll("^\\.|\\.$", ""))
                        .toList(),
                ConsulConfig.read(values).datacenter(),
                values.duration(TTL),
                values.number(MAX_UDP_BYTES),
                values.flag(ONLY_PASSING),
                values.number(WEIGHT_SCALE),
                RecursionConfig.read(values));
    }
}
