package io.serviceregistry.node.api.validation;

import io.serviceregistry.internal.TokenExtractor;
import io.serviceregistry.internal.tls.PemBlock;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.core.catalog.ProbeSpec;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.core.federation.SetRemote;
import java.io.EOFException;
import java.security.cert.CertificateException;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Validates the settings of a remote cluster, and converts them to a canonical form, so that equal settings compare equal. No error repeats
 * the token or the text of the CA, which may be a secret in the wrong field.
 */
public final class RemoteValidator {
    static final int MAX_ADDRESSES = 16;
    static final int MAX_NAMESPACES = 32;
    static final int MAX_HOME_NAMESPACES = RemoteCluster.MAX_HOMES;
    static final int MAX_CA_BYTES = 32_768;
    static final int MAX_TOKEN_BYTES = 8_192;

    /** Maximum length of all addresses together. WRONG_CLUSTER sends them in gRPC trailers, which clients limit to 8 KiB. */
    static final int MAX_ADDRESS_BYTES = 2_048;

    private static final int MAX_HOST_BYTES = 253;
    private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");
    private static final Pattern SERVER_NAME = Pattern.compile("[a-z0-9._-]+|[0-9a-f.]*:[0-9a-f.]*:[0-9a-f:.]*");
    private static final String BEGIN = "-----BEGIN CERTIFICATE-----";
    private static final String END = "-----END CERTIFICATE-----";
    private static final String CA_RULE = "PEM certificates, each from " + BEGIN + " to " + END;

    private RemoteValidator() {}

    /**
     * Returns the command that stores the given settings.
     *
     * @param localNames the names of the local cluster, by the configuration key that sets each
     */
    public static SetRemote command(RemoteCluster remote, Map<String, String> localNames) {
        String name = name("remote.name", remote.name());
        localNames.forEach((key, local) -> {
            if (local.equalsIgnoreCase(name)) {
                throw new FieldValidationException(
                        "remote.name", name, "a name that differs from the " + key + " of this cluster");
            }
        });
        List<String> addresses = addresses(remote.addresses());
        String caPem = caPem(remote.caPem());
        boolean tls = remote.tls() || !caPem.isEmpty();
        List<String> namespaces = namespaces("remote.namespaces", remote.namespaces(), MAX_NAMESPACES);
        List<String> homes = namespaces("remote.home_namespaces", remote.homeNamespaces(), MAX_HOME_NAMESPACES);
        if (namespaces.isEmpty() && homes.isEmpty()) {
            throw FieldValidationException.describing(
                    "remote.namespaces", "none", "at least one namespace to mirror, or one in home_namespaces");
        }
        boolean keepToken = remote.token().strip().equals(ProbeSpec.REDACTED);
        String token = keepToken ? "" : token(remote.token());
        if (!token.isEmpty() && !tls) {
            addresses.forEach(RemoteValidator::requireLoopback);
        }
        return new SetRemote(
                new RemoteCluster(
                        name,
                        addresses,
                        tls,
                        caPem,
                        serverName(remote.serverName(), tls),
                        token,
                        namespaces,
                        homes,
                        unsigned("remote.max_instances", remote.maxInstances(), Integer.MAX_VALUE),
                        unsigned("remote.priority", remote.priority(), RemoteCluster.MAX_PRIORITY)),
                keepToken);
    }

    /** Validates the name of a remote, which is a label in DNS names. */
    public static String name(String field, String name) {
        if (!NAME.matcher(name).matches()) {
            throw new FieldValidationException(
                    field, name, "1..63 lower-case letters, digits and inner hyphens, such as eu-west");
        }
        return name;
    }

    /**
     * Validates the cluster that a read selects. The id of the local cluster is allowed too, and has a wider syntax than the name of a
     * remote. The error gives the rule for remotes.
     */
    public static String selectedCluster(String name) {
        try {
            return FieldValidator.name("cluster", name, InstanceValidator.MAX_NAME_BYTES);
        } catch (FieldValidationException e) {
            return name("cluster", name);
        }
    }

    private static List<String> addresses(List<String> given) {
        if (given.isEmpty()) {
            throw FieldValidationException.describing(
                    "remote.addresses", "none", "the gRPC address of at least one remote node");
        }
        FieldValidator.count("remote.addresses", given.size(), MAX_ADDRESSES);
        Set<String> addresses = new LinkedHashSet<>();
        for (int i = 0; i < given.size(); i++) {
            addresses.add(address("remote.addresses[" + i + ']', given.get(i).strip()));
        }
        int bytes = String.join(",", addresses).length();
        if (bytes > MAX_ADDRESS_BYTES) {
            throw FieldValidationException.describing(
                    "remote.addresses", bytes + " bytes", "at most " + MAX_ADDRESS_BYTES + " bytes together");
        }
        return List.copyOf(addresses);
    }

    private static String address(String field, String text) {
        if (text.contains("/") || text.contains("@")) { // not repeated, because a URL may contain a password
            throw FieldValidationException.describing(
                    field, "a URL", "host:port of the gRPC port, without scheme, user or path");
        }
        if (text.contains(",")) {
            throw new FieldValidationException(field, text, "one address in each element of the list");
        }
        HostPort address;
        try {
            address = HostPort.parse(field, text);
        } catch (ConfigException e) {
            throw new FieldValidationException(field, text, HostPort.SYNTAX);
        }
        boolean ipv6 = text.startsWith("[");
        if (address.host().length() > MAX_HOST_BYTES
                || (ipv6 && !ParsedEndpoint.isValid("grpc://" + text.replaceFirst("%.*]", "]")))) {
            throw new FieldValidationException(field, text, HostPort.SYNTAX);
        }
        // The zone of an IPv6 address is the name of a network interface, which is case-sensitive.
        return address.withHost(
                        text.contains("%") ? address.host() : address.host().toLowerCase(Locale.ROOT))
                .toString();
    }

    private static List<String> namespaces(String field, List<String> given, int max) {
        FieldValidator.count(field, given.size(), max);
        SortedSet<String> namespaces = new TreeSet<>();
        for (int i = 0; i < given.size(); i++) {
            namespaces.add(FieldValidator.name(field + '[' + i + ']', given.get(i), InstanceValidator.MAX_NAME_BYTES));
        }
        return List.copyOf(namespaces);
    }

    private static String serverName(String given, boolean tls) {
        String name = given.strip().toLowerCase(Locale.ROOT);
        if (name.isEmpty()) {
            return name;
        }
        if (name.length() > MAX_HOST_BYTES || !SERVER_NAME.matcher(name).matches()) {
            throw new FieldValidationException(
                    "remote.server_name", given, "a host name or IP address, without a port");
        }
        if (!tls) {
            throw new FieldValidationException(
                    "remote.server_name", given, "no server name unless tls or ca_pem is set");
        }
        return name;
    }

    private static void requireLoopback(String address) {
        if (!HostPort.isLoopback(HostPort.parse("remote.addresses", address).host())) {
            throw FieldValidationException.describing(
                    "remote.tls",
                    "false",
                    "true, because the link has a token and " + address
                            + " is not a loopback address; enable TLS on the remote, and give its CA with --remote-ca");
        }
    }

    private static String token(String given) {
        requireAtMost("remote.token", given, MAX_TOKEN_BYTES);
        return given.isBlank()
                ? ""
                : TokenExtractor.findIn(given)
                        .orElseThrow(() -> FieldValidationException.describing(
                                "remote.token",
                                "text that an HTTP header cannot carry",
                                "one token of visible ASCII, without spaces or line breaks"));
    }

    /** Returns the certificates in a PEM text, with uniform line breaks and without the text around them. */
    private static String caPem(String given) {
        if (given.contains("PRIVATE KEY")) {
            throw FieldValidationException.describing(
                    "remote.ca_pem", "a private key", "only the certificates of the remote's CA");
        }
        requireAtMost("remote.ca_pem", given, MAX_CA_BYTES);
        StringBuilder pem = new StringBuilder();
        try {
            for (PemBlock block : PemBlock.findAll(given, "CERTIFICATE")) {
                pem.append(BEGIN + '\n').append(certificate(block)).append('\n' + END + '\n');
            }
        } catch (EOFException e) {
            throw FieldValidationException.describing("remote.ca_pem", "a certificate without its END line", CA_RULE);
        }
        if (pem.isEmpty() && !given.isBlank()) {
            throw FieldValidationException.describing(
                    "remote.ca_pem", "text without a certificate", "the contents of the CA file: " + CA_RULE);
        }
        return requireAtMost("remote.ca_pem", pem.toString(), MAX_CA_BYTES);
    }

    private static String certificate(PemBlock block) {
        try {
            byte[] der = block.certificate().getEncoded();
            return Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
        } catch (CertificateException | RuntimeException e) {
            throw FieldValidationException.describing("remote.ca_pem", "a malformed certificate", CA_RULE);
        }
    }

    private static String requireAtMost(String field, String secret, int max) {
        int bytes = FieldValidator.bytes(secret);
        if (bytes > max) {
            throw FieldValidationException.describing(field, bytes + " bytes", "at most " + max + " bytes");
        }
        return secret;
    }

    private static int unsigned(String field, int value, int max) {
        return (int) FieldValidator.number(field, Integer.toUnsignedLong(value), 0, max);
    }
}
