package io.serviceregistry.node.federation.importer;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.serviceregistry.internal.AddressOrder;
import io.serviceregistry.internal.ConsumerHeader;
import io.serviceregistry.internal.HostNameResolver;
import io.serviceregistry.internal.tls.ServerTrustManager;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.mirror.LinkFailure;
import io.serviceregistry.node.mirror.MirrorImportException;
import io.serviceregistry.node.mirror.RemotePosition;
import io.serviceregistry.node.net.listener.GrpcTransport;
import io.serviceregistry.node.net.listener.ReloadingSslContext;
import io.serviceregistry.proto.v1.AccessServiceGrpc;
import io.serviceregistry.proto.v1.Consistency;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.ErrorReason;
import io.serviceregistry.proto.v1.FederationServiceGrpc;
import io.serviceregistry.proto.v1.ListRemotesRequest;
import io.serviceregistry.proto.v1.ListRemotesResponse;
import io.serviceregistry.proto.v1.ListServicesRequest;
import io.serviceregistry.proto.v1.ListServicesResponse;
import io.serviceregistry.proto.v1.ReadOptions;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import io.serviceregistry.proto.v1.WhoAmIRequest;
import io.serviceregistry.proto.v1.WhoAmIResponse;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/** A gRPC channel to one node of a remote cluster, with that remote's CA and token. Confined to the thread of the links. */
final class RemoteConnection {
    /** Timeout of a read, including the TLS handshake on a busy machine. */
    static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

    /** Maximum size of a received message. No release sends more than 256 Ki characters and one instance. */
    private static final int MAX_MESSAGE_BYTES = 1 << 20;

    /** Maximum size of a list of remotes, with all their homes and all adopted namespaces. */
    static final int MAX_LISTING_BYTES = 16 << 20;

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private final RemoteCluster remote;
    private final String address;
    private final LinkContext context;
    private final ManagedChannel channel;
    private boolean responded;

    /**
     * Creates a channel, which connects at the first call.
     *
     * @param order the order in which the IP addresses of the host are dialed
     * @param withCertificate true to offer the node's own certificate as a client certificate
     * @throws MirrorImportException if the settings are unusable
     */
    @SuppressWarnings("deprecation") // gRPC has no other way to set a resolver per channel
    RemoteConnection(
            RemoteCluster remote,
            String address,
            AddressOrder order,
            boolean withCertificate,
            LinkContext context,
            EventLoopGroup loop) {
        this.remote = remote;
        this.address = address;
        this.context = context;
        try {
            HostPort node = HostPort.parse("address", address);
            HostPort authority = remote.serverName().isEmpty() ? node : node.withHost(remote.serverName());
            var destination = new HostNameResolver.Destination(node.host(), node.port(), authority.toString(), false);
            NettyChannelBuilder builder = NettyChannelBuilder.forTarget(HostNameResolver.target(destination));
            if (remote.tls()) {
                builder.sslContext(ReloadingSslContext.toRemote(sslContext(withCertificate), authority));
            } else if (remote.token().isEmpty() || HostPort.isLoopback(node.host())) {
                builder.usePlaintext();
            } else {
                // The API rejects such a link, but the log or a backup may have one from an earlier release.
                throw new MirrorImportException(
                        LinkFailure.Kind.TLS,
                        "the token was not sent to " + address
                                + ", because the link does not use TLS; enable TLS on the"
                                + " remote, and connect again with a new invitation");
            }
            this.channel = builder.nameResolverFactory(HostNameResolver.of(destination, HostPort.HOSTS, order))
                    .eventLoopGroup(loop)
                    .channelType(NioSocketChannel.class)
                    .executor(context::execute)
                    .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, Math.toIntExact(CONNECT_TIMEOUT.toMillis()))
                    .flowControlWindow(GrpcTransport.WINDOW_BYTES)
                    .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                    .disableRetry()
                    .build();
        } catch (GeneralSecurityException e) {
            throw new MirrorImportException(
                    LinkFailure.Kind.TLS, "the CA of the remote cannot be loaded; give its certificate in PEM format");
        } catch (MirrorImportException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new MirrorImportException(
                    LinkFailure.Kind.UNREACHABLE, "the address " + address + " or the server name is not valid");
        }
    }

    /** Returns true if the node has a certificate that it could offer to the remote. */
    static boolean canOfferCertificate(RemoteCluster remote, LinkContext context) {
        return remote.tls() && context.tls().mode().acceptsTls();
    }

    String address() {
        return address;
    }

    /** Reads the remote's position with a linearizable read that needs the same permission as a watch. Calls one of the consumers. */
    void read(String namespace, Consumer<RemotePosition> onPosition, Consumer<LinkFailure> onFailure) {
        read(namespace, onPosition, onFailure, onFailure);
    }

    /** Like the other {@code read}, but calls {@code onWrongCluster} if the remote is not the home of the namespace. */
    void read(
            String namespace,
            Consumer<RemotePosition> onPosition,
            Consumer<LinkFailure> onWrongCluster,
            Consumer<LinkFailure> onFailure) {
        ListServicesRequest request = ListServicesRequest.newBuilder()
                .setNamespace(namespace)
                .setPageSize(1)
                .setRead(ReadOptions.newBuilder().setConsistency(Consistency.CONSISTENCY_LINEARIZABLE))
                .build();
        ListServicesResponse[] response = {ListServicesResponse.getDefaultInstance()};
        ClientCall<ListServicesRequest, ListServicesResponse> call = channel.newCall(
                DiscoveryServiceGrpc.getListServicesMethod(),
                CallOptions.DEFAULT.withDeadlineAfter(READ_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS));
        start(call, remote.token(), request, message -> response[0] = message, (status, trailers) -> {
            if (!status.isOk()) {
                boolean wrongCluster =
                        LinkFailureClassifier.reasonOf(trailers) == ErrorReason.ERROR_REASON_WRONG_CLUSTER;
                (wrongCluster ? onWrongCluster : onFailure).accept(describe(namespace, status, trailers));
                return;
            }
            RemotePosition position;
            try {
                position = RemoteMessageDecoder.position(response[0].getHeader());
            } catch (MirrorImportException e) {
                onFailure.accept(e.failure());
                return;
            }
            if (context.isLocalCluster(position)) {
                onFailure.accept(LinkFailure.ownAddress(address));
            } else {
                onPosition.accept(position);
            }
        });
    }

    /**
     * Reads the position of the remote node, or empty if that fails. The call has no token and needs no permission, so it also works while
     * the remote denies the link.
     */
    void identify(Consumer<Optional<RemotePosition>> onResult) {
        WhoAmIResponse[] response = {WhoAmIResponse.getDefaultInstance()};
        ClientCall<WhoAmIRequest, WhoAmIResponse> call = channel.newCall(
                AccessServiceGrpc.getWhoAmIMethod(),
                CallOptions.DEFAULT.withDeadlineAfter(READ_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS));
        start(
                call,
                "",
                WhoAmIRequest.getDefaultInstance(),
                message -> response[0] = message,
                (status, trailers) ->
                        onResult.accept(status.isOk() ? findPosition(response[0].getHeader()) : Optional.empty()));
    }

    /** Starts a watch, and returns a task that cancels it. The next message is requested only after the previous one was consumed. */
    Runnable watch(WatchRequest request, Consumer<WatchResponse> onMessage, BiConsumer<Status, Metadata> onClose) {
        ClientCall<WatchRequest, WatchResponse> call =
                channel.newCall(DiscoveryServiceGrpc.getWatchMethod(), CallOptions.DEFAULT);
        start(
                call,
                remote.token(),
                request,
                message -> {
                    onMessage.accept(message);
                    call.request(1);
                },
                onClose);
        return () -> call.cancel("the watch is no longer needed", null);
    }

    /** Returns the cause and the remedy of a failed call. */
    LinkFailure describe(String namespace, Status status, Metadata trailers) {
        boolean connected = responded || channel.getState(false) == ConnectivityState.READY;
        return new LinkFailureClassifier(remote, address, namespace, connected).classify(status, trailers);
    }

    void close() {
        channel.shutdownNow();
    }

    /** Reads the namespaces that the remote has taken over from another home, with a linearizable read. */
    void readAdopted(String namespace, Consumer<AdoptionReport> onReport, Consumer<LinkFailure> onFailure) {
        ListRemotesResponse[] response = {ListRemotesResponse.getDefaultInstance()};
        start(
                channel.newCall(
                        FederationServiceGrpc.getListRemotesMethod(),
                        CallOptions.DEFAULT
                                .withDeadlineAfter(READ_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
                                .withMaxInboundMessageSize(MAX_LISTING_BYTES)),
                remote.token(),
                ListRemotesRequest.newBuilder().setIncludeAdopted(true).build(),
                message -> response[0] = message,
                (status, trailers) -> {
                    try {
                        if (!status.isOk()) {
                            onFailure.accept(describe(namespace, status, trailers));
                        } else if (context.isLocalCluster(RemoteMessageDecoder.position(response[0].getHeader()))) {
                            onFailure.accept(LinkFailure.ownAddress(address));
                        } else {
                            onReport.accept(AdoptionReport.of(response[0]));
                        }
                    } catch (MirrorImportException e) {
                        onFailure.accept(e.failure());
                    }
                });
    }

    private static Optional<RemotePosition> findPosition(ResponseHeader header) {
        try {
            return Optional.of(RemoteMessageDecoder.position(header));
        } catch (MirrorImportException e) {
            return Optional.empty();
        }
    }

    private <Q, R> void start(
            ClientCall<Q, R> call,
            String token,
            Q request,
            Consumer<R> onMessage,
            BiConsumer<Status, Metadata> onClose) {
        Metadata headers = new Metadata();
        headers.put(ConsumerHeader.KEY, ConsumerHeader.FEDERATION);
        if (!token.isEmpty()) {
            headers.put(AUTHORIZATION, "Bearer " + token);
        }
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(R message) {
                        responded = true;
                        onMessage.accept(message);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        onClose.accept(status, trailers);
                    }
                },
                headers);
        call.request(1);
        call.sendMessage(request);
        call.halfClose();
    }

    private SSLContext sslContext(boolean withCertificate) throws GeneralSecurityException {
        SSLContext ssl = SSLContext.getInstance("TLS");
        ssl.init(withCertificate ? context.tls().keyManagers() : new KeyManager[0], trustManagers(), null);
        return ssl;
    }

    private TrustManager[] trustManagers() throws GeneralSecurityException {
        Collection<? extends Certificate> roots = remote.caPem().isEmpty()
                ? null // selects the trust store of the JVM
                : CertificateFactory.getInstance("X.509")
                        .generateCertificates(
                                new ByteArrayInputStream(remote.caPem().getBytes(StandardCharsets.UTF_8)));
        return new TrustManager[] {new ServerTrustManager(roots)};
    }
}
