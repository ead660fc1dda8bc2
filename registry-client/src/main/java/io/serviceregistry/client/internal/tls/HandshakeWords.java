package io.serviceregistry.client.internal.tls;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.handler.ssl.NotSslRecordException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the calls of one channel a {@link TlsFailure} as their cause when the two ends disagree about TLS. A failure that is certain is
 * also logged, once: watches and kept registrations try for ever, and nobody gets their exceptions.
 *
 * <p>Thread-safe.
 */
public final class HandshakeWords implements ClientInterceptor {
    private static final Logger log = LoggerFactory.getLogger(HandshakeWords.class);

    private static final int MAX_LOGGED = 256; // addresses come from the wire as well

    /** Netty's words for a first frame that begins as an alert of TLS does. */
    private static final String TLS_ALERT = "first 5 bytes: 1503";

    private final String address;
    private final boolean speaksTls;
    private final Set<String> logged;

    /**
     * For a channel to that address.
     *
     * @param logged what was logged so far, shared by a client's channels; thread-safe
     */
    public HandshakeWords(String address, boolean speaksTls, Set<String> logged) {
        this.address = address;
        this.speaksTls = speaksTls;
        this.logged = logged;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                super.start(
                        new SimpleForwardingClientCallListener<>(listener) {
                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                boolean connected =
                                        status.isOk() || getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) != null;
                                super.onClose(connected ? status : explained(status), trailers);
                            }
                        },
                        headers);
            }
        };
    }

    private Status explained(Status status) {
        TlsFailure failure = speaksTls ? ofTls(status) : ofPlaintext(status);
        if (failure == null) {
            return status;
        }
        failure.addSuppressed(status.asException()); // not a cause: the innermost of those is what people are shown
        if (logged.size() >= MAX_LOGGED) {
            logged.clear();
        }
        if (failure.isCertain() && logged.add(address + ' ' + failure.getMessage())) {
            log.warn("No connection to {}: {}", address, failure.getMessage());
        }
        return Status.UNAVAILABLE.withDescription(failure.getMessage()).withCause(failure);
    }

    private static @Nullable TlsFailure ofTls(Status status) {
        if (causes(status).anyMatch(NotSslRecordException.class::isInstance)) {
            return new TlsFailure("the node answers in plaintext, and this client speaks TLS alone", true);
        }
        Optional<Throwable> refusal =
                causes(status).filter(CertificateException.class::isInstance).findFirst();
        if (refusal.isPresent()) {
            return new TlsFailure(String.valueOf(refusal.get().getMessage()), true);
        }
        if (wasClosed(status)) {
            return new TlsFailure(
                    "the connection broke off in the TLS handshake: does the node speak plaintext?", false);
        }
        return causes(status)
                .filter(SSLException.class::isInstance)
                .findFirst()
                .map(cause -> new TlsFailure("the TLS handshake failed: " + cause.getMessage(), false))
                .orElse(null);
    }

    private static @Nullable TlsFailure ofPlaintext(Status status) {
        if (status.getCause() instanceof TlsFailure withheld) {
            return new TlsFailure(String.valueOf(withheld.getMessage()), true); // a token that was not sent
        }
        if (causes(status).anyMatch(cause -> String.valueOf(cause.getMessage()).contains(TLS_ALERT))) {
            return new TlsFailure("the node requires TLS, and this client speaks plaintext", true);
        }
        return wasClosed(status)
                ? new TlsFailure(
                        "the connection broke off at once: if the node requires TLS, the client needs its CA", false)
                : null;
    }

    /** Which of these it is depends on whether this end was reading or writing. */
    private static boolean wasClosed(Status status) {
        return String.valueOf(status.getDescription()).startsWith("Network closed")
                || causes(status)
                        .anyMatch(cause -> cause instanceof ClosedChannelException
                                || String.valueOf(cause.getMessage()).matches(".*(Connection reset|Broken pipe).*"));
    }

    private static Stream<Throwable> causes(Status status) {
        return Stream.iterate(status.getCause(), Objects::nonNull, Throwable::getCause);
    }
}
