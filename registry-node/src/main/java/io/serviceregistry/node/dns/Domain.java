package io.serviceregistry.node.dns;

import io.serviceregistry.node.dns.Subject.Kind;
import java.util.List;
import java.util.Map;

/** A domain that the DNS server is authoritative for, with the grammar of the names in it. */
final class Domain {
    private static final Map<String, Kind> WORDS =
            Map.of("service", Kind.TAG_AND_SERVICE, "node", Kind.NODE, "addr", Kind.ADDRESS);

    private final Name apex;
    private final String datacenter;
    private final Name addresses;

    Domain(String apex, String datacenter) {
        this.apex = Name.of(apex);
        this.datacenter = datacenter;
        this.addresses = this.apex.child(datacenter).child("addr");
    }

    Name apex() {
        return apex;
    }

    /** Returns a name for a host. SRV and NS records must point to names, so an IP address gets a synthetic name that encodes it. */
    Name nameOf(Host host) {
        return host.isAddress() ? addresses.child(host.text()) : Name.of(host.text());
    }

    /** Parses a name in this domain into the service, node or address that it refers to. */
    Subject subjectOf(Name name) {
        List<String> labels = name.labels();
        int end = labels.size() - apex.labels().size();
        if (end == 0) {
            return new Subject(Kind.APEX, "");
        }
        String last = labels.get(end - 1);
        if (last.equals(datacenter)) {
            return subjectOf(labels, end - 1);
        }
        if (WORDS.containsKey(last) || last.startsWith("_")) {
            return subjectOf(labels, end);
        }
        Subject here = subjectOf(labels, end); // the last label may be the end of a tag instead of a datacenter
        Subject elsewhere = subjectOf(labels, end - 1);
        if (elsewhere.kind() == Kind.ADDRESS) {
            return elsewhere;
        }
        return new Subject(here.kind(), here.name(), here.tag(), elsewhere.isRegistered());
    }

    /** Parses the labels before {@code end}, which excludes the domain and the datacenter. */
    private static Subject subjectOf(List<String> labels, int end) {
        Kind kind = end == 0 ? Kind.NOTHING : WORDS.getOrDefault(labels.get(end - 1), Kind.NOTHING);
        String rest = String.join(".", labels.subList(0, kind == Kind.NOTHING ? end : end - 1));
        if (rest.isEmpty()) {
            return new Subject(Kind.BRANCH, "");
        }
        boolean underscored = rest.startsWith("_") && (kind == Kind.TAG_AND_SERVICE || kind == Kind.NOTHING);
        return underscored ? underscored(rest) : new Subject(kind, rest);
    }

    private static Subject underscored(String name) {
        int between = name.lastIndexOf("._");
        if (between < 0) {
            return new Subject(Kind.BRANCH, "");
        }
        String tag = name.substring(between + 2);
        return new Subject(Kind.SERVICE, name.substring(1, between), tag.equals("tcp") ? "" : tag);
    }
}
