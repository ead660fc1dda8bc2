package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.DurationFormat;
import io.serviceregistry.node.config.value.RangeCheck;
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
        CompatApiConfig protocol,
        List<String> domains,
        String datacenter,
        Duration ttl,
        int maxUdpBytes,
        boolean onlyPassing,
        int weightScale,
        DnsRecursionConfig recursion) {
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
        RangeCheck.check(protocol.portKey(), protocol.port(), 1, CompatApiConfig.MAX_PORT);
        if (domains.isEmpty() || domains.size() > MAX_DOMAINS) {
            throw new ConfigException(DOMAIN, domains.size(), "1 to " + MAX_DOMAINS + " domains");
        }
        for (String domain : domains) {
            if (domain.length() > MAX_DOMAIN || !domain.matches(LABEL + "(\\." + LABEL + ")*")) {
                throw new ConfigException(
                        DOMAIN, domain, "a domain of at most " + MAX_DOMAIN + " characters, such as registry.internal");
            }
        }
        RangeCheck.check(TTL, ttl, "0s", "1h");
        if (ttl.toMillisPart() != 0) {
            throw new ConfigException(TTL, DurationFormat.format(ttl), "whole seconds");
        }
        RangeCheck.check(MAX_UDP_BYTES, maxUdpBytes, 512, 16_384);
        RangeCheck.check(WEIGHT_SCALE, weightScale, 1, 256);
    }

    public static DnsConfig read(TypedConfigReader values) {
        return new DnsConfig(
                CompatApiConfig.read("dns", values),
                values.list(DOMAIN).stream()
                        .map(domain -> domain.toLowerCase(Locale.ROOT).replaceAll("^\\.|\\.$", ""))
                        .toList(),
                ConsulConfig.read(values).datacenter(),
                values.duration(TTL),
                values.number(MAX_UDP_BYTES),
                values.flag(ONLY_PASSING),
                values.number(WEIGHT_SCALE),
                DnsRecursionConfig.read(values));
    }
}
