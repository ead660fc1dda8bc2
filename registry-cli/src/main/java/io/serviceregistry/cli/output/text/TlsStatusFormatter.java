package io.serviceregistry.cli.output.text;

import io.serviceregistry.cli.cluster.ClusterStatusReport;
import io.serviceregistry.cli.cluster.MemberStatusReport;
import io.serviceregistry.cli.output.ColorMode;
import io.serviceregistry.cli.output.TerminalColorRole;
import io.serviceregistry.cli.text.EnumNames;
import io.serviceregistry.proto.v1.TlsMode;
import io.serviceregistry.proto.v1.TlsStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Formats the TLS status of a cluster as human-readable text. */
public final class TlsStatusFormatter {
    private static final Duration EXPIRY_WARNING = Duration.ofDays(14); // long enough to outlast a vacation

    private TlsStatusFormatter() {}

    /** Returns each node's TLS mode and days until certificate expiry, then any warning. Empty if TLS is off on all nodes. */
    public static List<String> lines(ClusterStatusReport report, Instant now, ColorMode style) {
        Map<String, TlsStatus> nodes = new LinkedHashMap<>();
        for (MemberStatusReport member : report.members()) {
            if (member.status() != null) {
                nodes.put(member.id(), member.status().getTls());
            }
        }
        List<String> lines = new ArrayList<>();
        if (nodes.values().stream().anyMatch(tls -> tls.getMode() != TlsMode.TLS_MODE_OFF)) {
            lines.add(nodes.entrySet().stream()
                    .map(node -> node.getKey() + ' ' + summary(node.getValue(), now))
                    .collect(Collectors.joining(", ", "TLS: ", ".")));
        }
        String warning = style.paint(TerminalColorRole.ATTENTION, "Warning") + ": ";
        Instant soon = now.plus(EXPIRY_WARNING);
        String expiring =
                ids(nodes, tls -> findExpiry(tls).filter(soon::isAfter).isPresent());
        if (!expiring.isEmpty()) {
            lines.add(warning + "certificates with less than " + EXPIRY_WARNING.toDays() + " days left: " + expiring
                    + ". Renew the certificate or its CA; the node's log names the one that expires.");
        }
        return lines;
    }

    /** Returns the earliest expiry of a node's certificate and its CA certificates, or empty if it has no certificate. */
    public static Optional<Instant> findExpiry(TlsStatus tls) {
        long millis = tls.getCertificateExpiresAtMillis();
        return millis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
    }

    private static String summary(TlsStatus tls, Instant now) {
        String mode = EnumNames.lowerCase(tls.getMode());
        Instant expiry = findExpiry(tls).orElse(null);
        if (expiry == null) {
            return mode;
        }
        if (expiry.isBefore(now)) {
            return mode + " (expired)";
        }
        long days = Duration.between(now, expiry).toDays();
        return mode + " (" + days + (days == 1 ? " day" : " days") + " left)";
    }

    private static String ids(Map<String, TlsStatus> nodes, Predicate<TlsStatus> filter) {
        return nodes.entrySet().stream()
                .filter(node -> filter.test(node.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.joining(", "));
    }
}
