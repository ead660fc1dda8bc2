package io.serviceregistry.checks;

import java.io.IOException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.CertificateParsingException;
import java.util.Objects;
import javax.net.ssl.SSLException;

/** Describes a connection failure for check output. Unlike the messages of Netty's decoders, the text never quotes data from the peer. */
final class ProbeErrorFormatter {
    static final String OTHER_PROTOCOL = "answers in another protocol";

    private ProbeErrorFormatter() {}

    static String of(Throwable failure) {
        String text = OTHER_PROTOCOL;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException) {
                return "TLS: the certificate " + certificateProblem(cause);
            } else if (cause instanceof SSLException) {
                text = "TLS: the handshake has failed";
            } else if (cause instanceof IOException) {
                // The innermost IOException contains only the operating system's message.
                text = Objects.requireNonNullElse(cause.getMessage(), "closed without an answer");
            }
        }
        return text;
    }

    private static String certificateProblem(Throwable error) {
        String problem = "was rejected";
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateExpiredException || cause instanceof CertificateNotYetValidException) {
                return "has expired, or is not valid yet";
            } else if (cause instanceof CertificateParsingException || cause instanceof IOException) {
                return "is malformed, as with an empty issuer, so Java cannot read it even without verification";
            } else if (cause instanceof CertPathValidatorException invalid
                    && invalid.getReason() == CertPathValidatorException.BasicReason.ALGORITHM_CONSTRAINED) {
                return "has a key or a signature that is too weak";
            } else if (cause instanceof CertPathBuilderException || cause instanceof CertPathValidatorException) {
                problem = "is not trusted";
            }
        }
        // Matches on the message, because the JDK's HostnameChecker has no exception type of its own.
        return String.valueOf(error.getMessage()).matches("No (subject alternative|name matching).*")
                ? "is for another host"
                : problem;
    }
}
