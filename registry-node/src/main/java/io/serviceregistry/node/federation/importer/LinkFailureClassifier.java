package io.serviceregistry.node.federation.importer;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.ssl.NotSslRecordException;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.mirror.LinkFailure;
import io.serviceregistry.node.mirror.LinkFailure.Kind;
import io.serviceregistry.proto.v1.ErrorReason;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/**
 * Explains a failed call to a remote node. The messages never quote the error itself, because the remote controls its text.
 *
 * @param connected true if the connection was established, including its TLS and HTTP/2 handshakes
 */
record LinkFailureClassifier(RemoteCluster remote, String address, String namespace, boolean connected) {
    private static final Metadata.Key<byte[]> DETAILS =
            Metadata.Key.of("grpc-status-details-bin", Metadata.BINARY_BYTE_MARSHALLER);
    private static final int MAX_CAUSES = 16;
    private static final String TOO_LARGE = "message exceeds maximum size";
    private static final String GRPC_PORT = "give the gRPC port of a registry node, not its HTTP, peer or Raft port";

    /** Returns the registry's reason for an error, or {@code UNSPECIFIED} if the error has no known one. */
    static ErrorReason reasonOf(Metadata trailers) {
        try {
            byte[] details = trailers.get(DETAILS);
            if (details != null) {
                for (Any detail : com.google.rpc.Status.parseFrom(details).getDetailsList()) {
                    if (detail.is(ErrorInfo.class)) {
                        return ErrorReason.valueOf(
                                "ERROR_REASON_" + detail.unpack(ErrorInfo.class).getReason());
                    }
                }
            }
            return ErrorReason.ERROR_REASON_UNSPECIFIED;
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            return ErrorReason.ERROR_REASON_UNSPECIFIED;
        }
    }

    /** Returns true if gRPC has cancelled a call because a response was too large or could not be parsed. */
    static boolean isUnreadableResponse(Status status) {
        return has(status, InvalidProtocolBufferException.class)
                || String.valueOf(status.getDescription()).contains(TOO_LARGE)
                || causes(status)
                        .anyMatch(cause -> String.valueOf(cause.getMessage()).contains(TOO_LARGE));
    }

    LinkFailure classify(Status status, Metadata trailers) {
        ErrorReason reason = reasonOf(trailers);
        if (reason != ErrorReason.ERROR_REASON_UNSPECIFIED) {
            return ofRegistryError(reason);
        }
        if (isUnreadableResponse(status)) {
            return failure(Kind.PROTOCOL, "sent a message that is malformed or too large; " + GRPC_PORT);
        }
        return findNetworkFailure(status).or(() -> findTlsFailure(status)).orElseGet(() -> ofStatus(status));
    }

    private LinkFailure ofRegistryError(ErrorReason reason) {
        String name = reason.name().substring("ERROR_REASON_".length());
        return switch (reason) {
            case ERROR_REASON_UNAUTHENTICATED ->
                failure(
                        Kind.UNAUTHENTICATED,
                        (remote.token().isEmpty()
                                        ? "requires a token, and the link has none"
                                        : "rejected the token, which is wrong, expired or revoked")
                                + "; create one there with \"registryctl federation invite\"");
            case ERROR_REASON_PERMISSION_DENIED ->
                failure(
                        Kind.PERMISSION_DENIED,
                        "does not permit the link to discover any service in the namespace " + namespace
                                + "; grant that there, for example with \"registryctl federation invite\"");
            case ERROR_REASON_WRONG_CLUSTER ->
                failure(
                        Kind.PROTOCOL,
                        "is not the home of the namespace " + namespace
                                + "; remove it from the mirrored namespaces of this link");
            case ERROR_REASON_NO_QUORUM, ERROR_REASON_NO_LEADER, ERROR_REASON_NOT_READY ->
                failure(
                        Kind.REMOTE_UNAVAILABLE,
                        "has no quorum or is not ready (" + name
                                + "); check the remote cluster with \"registryctl status\"");
            default ->
                failure(
                        Kind.REMOTE_UNAVAILABLE,
                        "rejected the call (" + name + "); check the remote cluster with \"registryctl status\"");
        };
    }

    private Optional<LinkFailure> findNetworkFailure(Status status) {
        String problem;
        if (has(status, UnknownHostException.class)) {
            problem = "has an unknown host name; check the address and this node's DNS";
        } else if (has(status, ConnectTimeoutException.class) || has(status, NoRouteToHostException.class)) {
            problem =
                    "cannot be reached: the connection timed out or has no route; check the address and the firewalls";
        } else if (has(status, ConnectException.class)) {
            problem = "refused the connection; check that the remote node runs, and that this is its gRPC port";
        } else {
            return Optional.empty();
        }
        return Optional.of(failure(Kind.UNREACHABLE, problem));
    }

    private Optional<LinkFailure> findTlsFailure(Status status) {
        String problem;
        if (has(status, CertificateExpiredException.class) || has(status, CertificateNotYetValidException.class)) {
            problem = "has a certificate that is expired or not yet valid; renew it, or correct the clocks";
        } else if (has(status, CertPathBuilderException.class) || has(status, CertPathValidatorException.class)) {
            problem = "has a certificate that is not signed by "
                    + (remote.caPem().isEmpty() ? "a CA that the JVM trusts" : "the CA of the link")
                    + "; give the CA of the remote cluster with --remote-ca";
        } else if (has(status, CertificateException.class)) {
            problem = "has a certificate that is not valid for "
                    + (remote.serverName().isEmpty() ? "this host name" : "the host name " + remote.serverName())
                    + "; use an address or a server name that the certificate lists";
        } else if (has(status, NotSslRecordException.class)) {
            problem = "does not use TLS, but the link does; enable TLS on the remote, or connect without a CA";
        } else if (!connected && has(status, SSLException.class)) {
            problem = "failed the TLS handshake; check that it uses TLS and accepts this node's certificate, and "
                    + GRPC_PORT;
        } else {
            return Optional.empty();
        }
        return Optional.of(failure(Kind.TLS, problem));
    }

    private LinkFailure ofStatus(Status status) {
        Status.Code code = status.getCode();
        if (code == Status.Code.DEADLINE_EXCEEDED) {
            return failure(
                    Kind.UNREACHABLE,
                    "did not respond within " + RemoteConnection.READ_TIMEOUT.toSeconds()
                            + " s (timeout); check the network, and that the remote cluster has a quorum");
        }
        boolean closed = code == Status.Code.UNAVAILABLE || code == Status.Code.CANCELLED || code == Status.Code.OK;
        if (closed && connected) {
            return failure(Kind.UNREACHABLE, "closed the connection; check the network and the remote node");
        }
        if (closed && !has(status, Http2Exception.class)) {
            return remote.tls()
                    ? failure(
                            Kind.TLS,
                            "closed the connection during the TLS handshake; check that it uses TLS, and " + GRPC_PORT)
                    : failure(
                            Kind.UNREACHABLE,
                            "closed the connection at once; if it is a proxy, check its backends, and if the remote"
                                    + " requires TLS, give its CA with --remote-ca");
        }
        return failure(Kind.PROTOCOL, "does not serve the registry's gRPC API (" + code + "); " + GRPC_PORT);
    }

    private LinkFailure failure(Kind kind, String problem) {
        return new LinkFailure(kind, address + ' ' + problem);
    }

    private static boolean has(Status status, Class<? extends Throwable> type) {
        return causes(status).anyMatch(type::isInstance);
    }

    private static Stream<Throwable> causes(Status status) {
        return Stream.iterate(status.getCause(), cause -> cause != null, Throwable::getCause)
                .limit(MAX_CAUSES);
    }
}
