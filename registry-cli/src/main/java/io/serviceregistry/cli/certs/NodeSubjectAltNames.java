package io.serviceregistry.cli.certs;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The identity and host names in a node certificate.
 *
 * @param clusterId the node's {@code cluster.id}
 * @param nodeId the node's {@code node.id}; it also names the certificate's folder
 * @param hosts the DNS names and IP addresses that clients use to reach the node; at least one
 * @param forReplicas whether this is the certificate that all read replicas share, whose identity has no node id
 */
public record NodeSubjectAltNames(String clusterId, String nodeId, List<String> hosts, boolean forReplicas) {
    private static final String REPLICA = "replica";
    private static final int DNS_NAME = 2; // GeneralName tags in RFC 5280
    static final int URI = 6;
    private static final int IP_ADDRESS = 7;

    private static final Pattern ID = Pattern.compile("(?!\\.+$)[\\w.-]{1,64}");
    private static final Pattern IDENTITY = Pattern.compile("spiffe://([^/]+)/(?:node/([^/]+)|replica)");
    private static final Pattern NAME =
            Pattern.compile("(?=.{1,253}$)(?![\\d.]+$)(\\*\\.)?[\\w-]{1,63}(\\.[\\w-]{1,63})*");
    private static final String OCTET = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
    private static final Pattern IPV4 = Pattern.compile(OCTET + "(\\." + OCTET + "){3}");

    public NodeSubjectAltNames {
        requireId("cluster id", clusterId);
        requireId("node id", nodeId);
        hosts = hosts.stream().map(NodeSubjectAltNames::host).distinct().toList();
        if (hosts.isEmpty()) {
            throw new IllegalArgumentException(
                    nodeId + " has no host (expected: " + nodeId + "=HOST, as clients reach it)");
        }
    }

    /** Describes the certificate of a voter. */
    public NodeSubjectAltNames(String clusterId, String nodeId, List<String> hosts) {
        this(clusterId, nodeId, hosts, false);
    }

    /** Describes the certificate that all read replicas of a cluster share. */
    public static NodeSubjectAltNames ofReplicas(String clusterId, List<String> hosts) {
        return new NodeSubjectAltNames(clusterId, REPLICA, hosts, true);
    }

    /** Reads the node's identity and hosts from the subject alternative names of a certificate. */
    static NodeSubjectAltNames of(X509Certificate certificate) throws CertificateException {
        Matcher identity = IDENTITY.matcher(String.join(" ", names(certificate, Set.of(URI))));
        if (!identity.matches()) {
            throw new CertificateException("no valid name spiffe://CLUSTER/node/NODE in the certificate of "
                    + certificate.getSubjectX500Principal());
        }
        try {
            List<String> hosts = names(certificate, Set.of(DNS_NAME, IP_ADDRESS));
            return identity.group(2) == null
                    ? ofReplicas(identity.group(1), hosts)
                    : new NodeSubjectAltNames(identity.group(1), identity.group(2), hosts);
        } catch (IllegalArgumentException e) {
            throw new CertificateException(
                    "the certificate of " + certificate.getSubjectX500Principal() + ": " + e.getMessage(), e);
        }
    }

    public NodeSubjectAltNames inCluster(String otherId) {
        return new NodeSubjectAltNames(otherId, nodeId, hosts, forReplicas);
    }

    /** Returns the names as the DER value of the subject alternative name extension. */
    byte[] encoded() {
        List<byte[]> names = new ArrayList<>();
        names.add(DerEncoder.implicit(
                URI, DerEncoder.ascii("spiffe://" + clusterId + (forReplicas ? "/replica" : "/node/" + nodeId))));
        for (String host : hosts) {
            names.add(
                    NAME.matcher(host).matches()
                            ? DerEncoder.implicit(DNS_NAME, DerEncoder.ascii(host))
                            : DerEncoder.implicit(IP_ADDRESS, address(host).getAddress()));
        }
        return DerEncoder.sequence(names.toArray(byte[][]::new));
    }

    static List<String> names(X509Certificate certificate, Set<Integer> kinds) throws CertificateException {
        try {
            return Stream.ofNullable(certificate.getSubjectAlternativeNames())
                    .flatMap(Collection::stream)
                    .filter(name -> kinds.contains((Integer) name.get(0)))
                    .map(name -> String.valueOf(name.get(1)))
                    .toList();
        } catch (RuntimeException e) { // the JDK throws for an address that it cannot format
            throw new CertificateException(
                    "the names in the certificate of " + certificate.getSubjectX500Principal() + " cannot be read", e);
        }
    }

    private static String host(String given) {
        String name = given.strip().replaceFirst("\\.$", "").toLowerCase(Locale.ROOT);
        return NAME.matcher(name).matches() ? name : address(name).getHostAddress();
    }

    /** Parses an IP address without a DNS lookup: Java treats text in brackets as an IPv6 literal, or fails. */
    private static InetAddress address(String host) {
        String ipv6 = host.replaceFirst("^\\[(.*)]$", "$1").replaceFirst("%.*", "");
        try {
            return InetAddress.getByName(IPV4.matcher(host).matches() ? host : '[' + ipv6 + ']');
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException(
                    "host: '" + host + "' (expected: a DNS name in ASCII or an IP address, without a port)", e);
        }
    }

    static void requireId(String what, String id) {
        if (!ID.matcher(id).matches()) {
            throw new IllegalArgumentException(
                    what + ": '" + id + "' (expected: 1..64 of [A-Za-z0-9._-], not dots alone)");
        }
    }
}
