package io.serviceregistry.node.protocol.dns.wire;

import io.serviceregistry.node.protocol.dns.wire.ParsedDnsName.Kind;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A domain that the DNS server is authoritative for, with the grammar of the names in it. */
public final class DnsDomain {
    private static final Map<String, Kind> KINDS_BY_LABEL =
            Map.of("service", Kind.TAG_AND_SERVICE, "node", Kind.NODE, "addr", Kind.ADDRESS);

    private final DnsName apex;
    private final String datacenter;
    private final DnsName addresses;

    public DnsDomain(String apex, String datacenter) {
        this.apex = DnsName.of(apex);
        this.datacenter = datacenter;
        this.addresses = this.apex.child(datacenter).child("addr");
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

    /** Parses a name in this domain into the service, node or address that it refers to. */
    public ParsedDnsName parse(DnsName name) {
        List<String> labels = name.labels();
        int end = labels.size() - apex.labels().size();
        if (end == 0) {
            return new ParsedDnsName(Kind.APEX, "");
        }
        String last = labels.get(end - 1);
        if (last.equals(datacenter)) {
            return parse(labels, end - 1);
        }
        if (KINDS_BY_LABEL.containsKey(last) || last.startsWith("_")) {
            return parse(labels, end);
        }
        ParsedDnsName local = parse(labels, end); // the last label may be the end of a tag instead of a datacenter
        ParsedDnsName remote = parse(labels, end - 1);
        if (remote.kind() == Kind.ADDRESS) {
            return remote;
        }
        return new ParsedDnsName(local.kind(), local.name(), local.tag(), remote.dependsOnCatalog());
    }

    /** Parses the labels before {@code end}, which excludes the domain and the datacenter. */
    private static ParsedDnsName parse(List<String> labels, int end) {
        Kind kind = end == 0 ? Kind.NOTHING : KINDS_BY_LABEL.getOrDefault(labels.get(end - 1), Kind.NOTHING);
        String rest = String.join(".", labels.subList(0, kind == Kind.NOTHING ? end : end - 1));
        if (rest.isEmpty()) {
            return new ParsedDnsName(Kind.BRANCH, "");
        }
        boolean underscored = rest.startsWith("_") && (kind == Kind.TAG_AND_SERVICE || kind == Kind.NOTHING);
        return underscored ? underscored(rest) : new ParsedDnsName(kind, rest);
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
