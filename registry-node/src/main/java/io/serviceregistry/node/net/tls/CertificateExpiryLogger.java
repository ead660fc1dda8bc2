package io.serviceregistry.node.net.tls;

import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.time.Clock;
import java.security.cert.X509Certificate;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs a daily warning while a certificate is about to expire or has expired. Not thread-safe. */
final class CertificateExpiryLogger {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateExpiryLogger.class);
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

    /** Number of days before expiry at which warnings start. Matches the alert rule and {@code registryctl cluster status}. */
    private static final int WARNING_DAYS = 14;

    private record Warning(X509Certificate certificate, long daysLeft) {}

    private final Clock clock;
    private @Nullable Warning lastWarning;

    CertificateExpiryLogger(Clock clock) {
        this.clock = clock;
    }

    void check(CertificateExpiry expiry) {
        X509Certificate certificate = expiry.certificate();
        Warning warning =
                new Warning(certificate, Math.floorDiv(expiry.time().toEpochMilli() - clock.wallMillis(), DAY_MILLIS));
        if (warning.daysLeft() >= WARNING_DAYS || warning.equals(lastWarning)) {
            return;
        }
        lastWarning = warning;
        LOG.warn(
                "The {} {} ({}) {} at {}; see \"Renew\" in docs/operations/security.md",
                certificate.getBasicConstraints() < 0 ? "certificate" : "CA certificate",
                MessageEscaper.quote(certificate.getSubjectX500Principal().getName()),
                MessageEscaper.escapeMessage(expiry.file().toString()),
                warning.daysLeft() < 0 ? "expired" : "expires",
                expiry.time());
    }
}
