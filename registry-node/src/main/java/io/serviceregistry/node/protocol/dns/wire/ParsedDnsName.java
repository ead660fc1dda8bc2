package io.serviceregistry.node.protocol.dns.wire;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * A queried DNS name, parsed into the service, node or address that it refers to.
 *
 * @param name the dotted labels before the {@code service}, {@code node} or {@code addr} label
 * @param tag the tag for {@link Kind#SERVICE}; empty for all instances
 * @param cluster the remote cluster that the name selects, or empty if it selects none
 * @param namespace the namespace that the name selects, or empty if it selects none
 * @param foreign true if the name seems to be {@linkplain ForeignNames a full host name with an entry of a search list}
 */
public record ParsedDnsName(
        Kind kind, String name, String tag, Scope scope, String cluster, String namespace, boolean foreign) {
    private static final DnsName IPV4_DOMAIN = DnsName.of("in-addr.arpa");
    private static final DnsName IPV6_DOMAIN = DnsName.of("ip6.arpa");

    /** The clusters in which a name is looked up. */
    public enum Scope {
        /** The cluster that the name selects, or else the local one. */
        ONE_CLUSTER,
        /** The first cluster in the failover order that has a healthy instance. */
        FAILOVER,
        /** The local cluster. If the name is not found there, it belongs to an unknown datacenter. */
        LOCAL_OR_UNKNOWN
    }

    public enum Kind {
        APEX,
        /** An empty non-terminal. NXDOMAIN would hide the names below it from a resolver that queries label by label (RFC 8020, 9156). */
        BRANCH,
        /** A service name of the form {@code _SERVICE._TAG}, as in RFC 2782. */
        SERVICE,
        /** A name of the form {@code [TAG.]SERVICE}. Both parts may contain dots, so the catalog determines where the tag ends. */
        TAG_AND_SERVICE,
        NODE,
        ADDRESS,
        /** The name of an IP address below {@code arpa}. The parsed name is the address in hexadecimal digits. */
        REVERSE,
        NOTHING
    }

    ParsedDnsName(Kind kind, String name) {
        this(kind, name, "");
    }

    public ParsedDnsName(Kind kind, String name, String tag) {
        this(kind, name, tag, Scope.ONE_CLUSTER, "", "", false);
    }

    ParsedDnsName in(Scope other) {
        return new ParsedDnsName(kind, name, tag, other, "", namespace, foreign);
    }

    /** Returns this name in a namespace. As in Consul, only the names of services have one. */
    ParsedDnsName inNamespace(String selected) {
        if (isService()) {
            return new ParsedDnsName(kind, name, tag, scope, cluster, selected, foreign);
        }
        return new ParsedDnsName(kind == Kind.BRANCH ? Kind.BRANCH : Kind.NOTHING, "").in(scope);
    }

    /** Returns the namespace that this name selects, or else the configured one. */
    public String namespaceOr(String configured) {
        return namespace.isEmpty() ? configured : namespace;
    }

    ParsedDnsName withForeign(boolean isForeign) {
        return new ParsedDnsName(kind, name, tag, scope, cluster, namespace, isForeign);
    }

    /** Returns this name in a remote cluster. A name whose records do not depend on the catalog is returned unchanged. */
    ParsedDnsName inCluster(String remote) {
        return dependsOnCatalog()
                ? new ParsedDnsName(kind, name, tag, Scope.ONE_CLUSTER, remote, namespace, foreign)
                : this;
    }

    /** Parses the reverse name of a whole IP address (RFC 1035, 3.5; RFC 3596, 2.5). Returns empty for any other name. */
    public static Optional<ParsedDnsName> ofReverse(DnsName name) {
        List<String> labels = new ArrayList<>(name.labels());
        Collections.reverse(labels);
        Optional<DnsHost> address = Optional.empty();
        if (labels.size() == 6 && name.isWithin(IPV4_DOMAIN)) {
            address = DnsHost.of(String.join(".", labels.subList(2, 6))).filter(host -> host.type() == DnsRecordType.A);
        } else if (labels.size() == 34 && name.isWithin(IPV6_DOMAIN)) {
            address = DnsHost.ofHex(String.join("", labels.subList(2, 34)));
        }
        return address.map(host -> new ParsedDnsName(Kind.REVERSE, host.text()));
    }

    /** Returns true if the result depends on the index of Consul nodes. */
    public boolean needsNodeIndex() {
        return kind == Kind.NODE || kind == Kind.REVERSE;
    }

    /** Returns true if the existence of the name depends on the catalog. */
    public boolean dependsOnCatalog() {
        return isService() || needsNodeIndex();
    }

    public boolean isService() {
        return kind == Kind.SERVICE || kind == Kind.TAG_AND_SERVICE;
    }
}
