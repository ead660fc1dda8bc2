package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.DurationFormat;
import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TypedConfigReader;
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
        boolean enableTruncate,
        boolean onlyPassing,
        int weightScale,
        DnsRecursionConfig recursion) {
    static final String DOMAIN = "dns.domain";
    static final String TTL = "dns.ttl";
    static final String LABEL = "[a-z0-9_-]{1,63}";

    /** Maximum length of a domain. Leaves half of the 253 characters of a DNS name for the labels before the domain. */
    private static final int MAX_DOMAIN = 128;

    /** The number of domains is limited because every query is compared with each of them. */
    private static final int MAX_DOMAINS = 8;

    public DnsConfig {
        domains = List.copyOf(domains);
        if (domains.isEmpty() || domains.size() > MAX_DOMAINS) {
            throw new ConfigException(DOMAIN, domains.size(), "1 to " + MAX_DOMAINS + " domains");
        }
        for (String domain : domains) {
            if (domain.length() > MAX_DOMAIN || !domain.matches(LABEL + "(\\." + LABEL + ")*")) {
                throw new ConfigException(
                        DOMAIN, domain, "a domain of at most " + MAX_DOMAIN + " characters, such as registry.internal");
            }
        }
        if (ttl.toMillisPart() != 0) {
            throw new ConfigException(TTL, DurationFormat.format(ttl), "whole seconds");
        }
    }

    public static DnsConfig read(TypedConfigReader values) {
        SettingsSection section = values.section("dns", "DNS", """
                DNS is unencrypted and its callers are anonymous, so do not expose the port to the internet. The
                [DNS guide](../guides/dns.md) explains the names, the records, and how to secure the port and forward queries to it.""");
        CompatApiConfig protocol = CompatApiConfig.read(
                section, "DNS", 8600, "The UDP and TCP port.", "The namespace of the names that have no label `ns`.");
        List<String> domains = section.list(DOMAIN, "consul", """
                Up to 8 domains. Names have the form `SERVICE.service.DOMAIN`. See [Names](../guides/dns.md#names).""");
        return new DnsConfig(
                protocol,
                domains.stream()
                        .map(domain -> domain.toLowerCase(Locale.ROOT).replaceAll("^\\.|\\.$", ""))
                        .toList(),
                values.text(ConsulConfig.DATACENTER).toLowerCase(Locale.ROOT),
                section.duration(TTL, "0s", "0s..1h", """
                        How long resolvers may cache a response, including NXDOMAIN; in whole seconds."""),
                section.number("dns.max-udp-bytes", 1_232, "512..16_384", """
                        The maximum size of a UDP response, if the client supports it. A response of the default size is never fragmented.
                        See [how many records fit](../guides/dns.md#large-services)."""),
                section.flag("dns.enable-truncate", false, """
                        Sets the truncation flag if a UDP response holds only some instances of a service, so that resolvers fetch all of them
                        over TCP. A resolver that cannot use TCP then fails. See [Large services](../guides/dns.md#large-services)."""),
                section.flag("dns.only-passing", false, """
                        Omits instances that have a health check with the status warning."""),
                section.number("dns.weight-scale", 1, "1..256", """
                        The multiplier for SRV weights. If you use HAProxy, set 256, because HAProxy divides SRV weights by 256. If a weight
                        would exceed 65535, all weights of the name are scaled down proportionally."""),
                DnsRecursionConfig.read(section));
    }
}
