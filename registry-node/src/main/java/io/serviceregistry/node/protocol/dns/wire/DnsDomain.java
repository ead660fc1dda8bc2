package io.serviceregistry.node.protocol.dns.wire;

import io.serviceregistry.node.config.section.DnsConfig;
import io.serviceregistry.node.protocol.dns.wire.ParsedDnsName.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** A domain that the DNS server is authoritative for, with the grammar of the names in it. */
public final class DnsDomain {
    private static final String QUERY = "query";
    private static final String PEER = "peer";
    private static final String NAMESPACE = "ns";
    private static final String PARTITION = "ap";

    /** The labels that follow a value, as in {@code shop.ns}. Such pairs may come in any order. */
    private static final Set<String> QUALIFIERS = Set.of(NAMESPACE, PARTITION, "dc", PEER);

    private static final Pattern NAMESPACE_NAME = Pattern.compile("[a-z0-9_-]+");

    private static final Map<String, Kind> KINDS_BY_LABEL = Map.of(
            "service", Kind.TAG_AND_SERVICE, QUERY, Kind.TAG_AND_SERVICE, "node", Kind.NODE, "addr", Kind.ADDRESS);

    private final DnsName apex;
    private final String datacenter;
    private final DnsName addresses;
    private final ForeignNames foreignNames;

    public DnsDomain(String apex, DnsConfig config) {
        this.apex = DnsName.of(apex);
        this.datacenter = config.datacenter();
        this.addresses = this.apex.child(datacenter).child("addr");
        this.foreignNames =
                new ForeignNames(config.domains().stream().map(DnsName::of).toList());
    }

    public DnsName apex() {
        return apex;
    }

    /** Returns a name for a host. SRV and NS records must point to names, so an IP address gets a synthetic name that encodes it. */
    DnsName nameOf(DnsHost host) {
        return host.isAddress() ? addresses.child(host.text()) : DnsName.of(host.text());
    }

    /** Returns a name such as {@code h1.node} with the datacenter and this domain appended, or empty if the result is not valid. */
    public Optional<DnsName> qualify(String relative) {
        return Optional.of(DnsName.of(relative + '.' + datacenter + '.' + String.join(".", apex.labels())))
                .filter(DnsName::isValid);
    }

    /**
     * Returns the host that a host name of a remote cluster denotes here. In that cluster, a name such as {@code db.service.consul} refers to
     * its own catalog, so the result names the cluster. Any other host is returned unchanged.
     */
    public DnsHost fromRemote(DnsHost host, String remote) {
        DnsName name = DnsName.of(host.text());
        int end = name.labels().size() - apex.labels().size();
        String last = host.isAddress() || end < 2 || !name.isWithin(apex)
                ? ""
                : name.labels().get(end - 1);
        if (!last.equals("service") && !last.equals("node") && !last.equals(NAMESPACE)) {
            return host;
        }
        List<String> labels = new ArrayList<>(name.labels());
        labels.addAll(end, List.of(remote, PEER));
        return DnsHost.of(String.join(".", labels)).orElse(host);
    }

    /**
     * Parses a name in this domain into the service, node or address that it refers to.
     *
     * @param isCluster tests, for the namespace of the name, whether a label is the name of a remote cluster or the id of the local one.
     *     The namespace is empty if the name selects none
     */
    public ParsedDnsName parse(DnsName name, BiPredicate<String, String> isCluster) {
        List<String> labels = name.labels();
        int end = labels.size() - apex.labels().size();
        // The pairs may be followed by a datacenter without its label "dc".
        int pairsEnd = end > 0 && labels.get(end - 1).equals(datacenter) ? end - 1 : end;
        if (pairsEnd == 0
                || !QUALIFIERS.contains(labels.get(pairsEnd - 1))
                || (pairsEnd == end && isCluster.test("", labels.get(end - 1)))) {
            return parse(labels, end, label -> isCluster.test("", label));
        }
        return parseQualified(new ArrayList<>(labels.subList(0, end)), pairsEnd, isCluster);
    }

    /** Removes the namespace and the partition from the labels before the domain, and parses the others. */
    private ParsedDnsName parseQualified(List<String> labels, int pairsEnd, BiPredicate<String, String> isCluster) {
        String namespace = "";
        for (int i = pairsEnd - 1; i >= 0 && QUALIFIERS.contains(labels.get(i)); i -= 2) {
            boolean isNamespace = labels.get(i).equals(NAMESPACE);
            if (!isNamespace && !labels.get(i).equals(PARTITION)) {
                continue;
            }
            if (i == 0) {
                return new ParsedDnsName(Kind.BRANCH, "");
            }
            String value = labels.get(i - 1);
            if (isNamespace
                    ? !namespace.isEmpty() || !NAMESPACE_NAME.matcher(value).matches()
                    : !value.equals("default")) {
                return new ParsedDnsName(Kind.NOTHING, "");
            }
            namespace = isNamespace ? value : namespace;
            labels.subList(i - 1, i + 1).clear();
        }
        if (labels.isEmpty()) {
            return new ParsedDnsName(Kind.BRANCH, "");
        }
        String selected = namespace;
        ParsedDnsName parsed = parse(labels, labels.size(), label -> isCluster.test(selected, label));
        return selected.isEmpty() ? parsed : parsed.inNamespace(selected);
    }

    /** Parses the labels before {@code end}, which excludes the domain. */
    private ParsedDnsName parse(List<String> labels, int end, Predicate<String> isCluster) {
        if (end == 0) {
            return new ParsedDnsName(Kind.APEX, "");
        }
        String last = labels.get(end - 1);
        boolean labelled = last.equals("dc") || last.equals(PEER);
        if (labelled && end > 1) {
            String cluster = labels.get(end - 2);
            if (cluster.equals(datacenter) && !last.equals(PEER)) {
                return parse(labels, end - 2);
            }
            if (isCluster.test(cluster)) {
                return parse(labels, end - 2).inCluster(cluster);
            }
        }
        if (last.equals(datacenter)) {
            return parse(labels, end - 1);
        }
        if (KINDS_BY_LABEL.containsKey(last) || last.startsWith("_")) {
            return parse(labels, end);
        }
        if (isCluster.test(last)) {
            return parse(labels, end - 1).inCluster(last);
        }
        if (labelled && end == 1) {
            return new ParsedDnsName(Kind.BRANCH, "");
        }
        ParsedDnsName local = parse(labels, end); // the last label may be the end of a tag instead of a datacenter
        ParsedDnsName remote = parse(labels, labelled ? end - 2 : end - 1);
        if (remote.kind() == Kind.ADDRESS) {
            return remote;
        }
        return remote.dependsOnCatalog() && !foreignNames.hasUnambiguousEnding(labels.subList(0, end))
                ? local.in(ParsedDnsName.Scope.LOCAL_OR_UNKNOWN)
                : local;
    }

    /** Parses the labels before {@code end}, which excludes the domain and the datacenter. */
    private ParsedDnsName parse(List<String> labels, int end) {
        Kind kind = end == 0 ? Kind.NOTHING : KINDS_BY_LABEL.getOrDefault(labels.get(end - 1), Kind.NOTHING);
        List<String> restLabels = labels.subList(0, kind == Kind.NOTHING ? end : end - 1);
        String rest = String.join(".", restLabels);
        if (rest.isEmpty()) {
            return new ParsedDnsName(Kind.BRANCH, "");
        }
        boolean underscored = rest.startsWith("_") && (kind == Kind.TAG_AND_SERVICE || kind == Kind.NOTHING);
        ParsedDnsName parsed = (underscored ? underscored(rest) : new ParsedDnsName(kind, rest))
                .withForeign(foreignNames.contains(restLabels));
        return parsed.isService() && labels.get(end - 1).equals(QUERY)
                ? parsed.in(ParsedDnsName.Scope.FAILOVER)
                : parsed;
    }

    private static ParsedDnsName underscored(String name) {
        int between = name.lastIndexOf("._");
        if (between < 0) {
            return new ParsedDnsName(Kind.BRANCH, "");
        }
        String tag = name.substring(between + 2);
        return new ParsedDnsName(Kind.SERVICE, name.substring(1, between), tag.equals("tcp") ? "" : tag);
    }
}
