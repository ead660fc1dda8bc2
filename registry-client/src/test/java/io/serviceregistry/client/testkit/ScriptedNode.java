package io.serviceregistry.client.testkit;

import io.grpc.Attributes;
import io.grpc.Server;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.testkit.ClosedPorts;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.DeregisterResponse;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.GetInstanceRequest;
import io.serviceregistry.proto.v1.GetInstanceResponse;
import io.serviceregistry.proto.v1.KeepAliveRequest;
import io.serviceregistry.proto.v1.KeepAliveResponse;
import io.serviceregistry.proto.v1.ListMembersRequest;
import io.serviceregistry.proto.v1.ListMembersResponse;
import io.serviceregistry.proto.v1.ListServicesRequest;
import io.serviceregistry.proto.v1.ListServicesResponse;
import io.serviceregistry.proto.v1.Member;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegisterResponse;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.RenewRequest;
import io.serviceregistry.proto.v1.RenewResponse;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.proto.v1.UpdateRequest;
import io.serviceregistry.proto.v1.UpdateResponse;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import io.serviceregistry.proto.v1.WatchSynced;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A fake node on a real socket, which records every request and responds as the test's script specifies. By default it acts as the leader
 * and accepts every request.
 */
public final class ScriptedNode implements AutoCloseable {

    /** A script result that makes the node send no response, like a suspended process. */
    public static final Object NO_RESPONSE = new Object();

    private static final AtomicLong LEASES = new AtomicLong();

    private final String id;
    private final List<Object> received = new CopyOnWriteArrayList<>();
    private final AtomicLong keepAliveStreams = new AtomicLong();
    private final AtomicLong connections = new AtomicLong();
    private volatile Function<Object, Object> script = this::defaultResponse;
    private volatile @Nullable ResponseHeader header;
    private volatile List<Member> members = List.of();
    private final UnaryOperator<NettyServerBuilder> settings;
    private final int port = FreePorts.find(1).get(0);
    private Server server;

    public ScriptedNode(String id) {
        this(id, Integer.MAX_VALUE);
    }

    /** Starts a node that allows the given number of concurrent calls and streams per connection. */
    public ScriptedNode(String id, int maxCallsPerConnection) {
        this(id, builder -> builder.maxConcurrentCallsPerConnection(maxCallsPerConnection));
    }

    /** Starts a node with custom gRPC server settings. */
    public ScriptedNode(String id, UnaryOperator<NettyServerBuilder> settings) {
        this.id = id;
        this.settings = settings;
        this.server = start();
    }

    public String address() {
        return "localhost:" + port;
    }

    /** Sets the function that maps each request to a response, a StatusRuntimeException or {@link #NO_RESPONSE}. */
    public void script(Function<Object, Object> newScript) {
        script = newScript;
    }

    /** Sets the header of the default responses. */
    public void header(ResponseHeader newHeader) {
        header = newHeader;
    }

    /** Sets the members that ListMembers returns. Initially there are none. */
    public void members(ScriptedNode... nodes) {
        members = Stream.of(nodes)
                .map(node -> Member.newBuilder()
                        .setNodeId(node.id)
                        .setGrpcAddress(node.address())
                        .build())
                .toList();
    }

    /** Stops responding to all requests. */
    public void hang() {
        script(request -> NO_RESPONSE);
    }

    /** Returns the requests of the given type that were received so far. */
    public <T> List<T> received(Class<T> type) {
        return received.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /** Returns the number of KeepAlive streams opened so far. */
    public long keepAliveStreams() {
        return keepAliveStreams.get();
    }

    /** Returns the number of open connections. */
    public long connections() {
        return connections.get();
    }

    /** Returns the response of a healthy node to a request. */
    public Object defaultResponse(Object request) {
        ResponseHeader responseHeader = header == null ? TestResponses.leader(id, address(), 10) : header;
        if (request instanceof RegisterRequest register) {
            return RegisterResponse.newBuilder()
                    .setHeader(responseHeader)
                    .setLeaseId(LEASES.incrementAndGet())
                    .setTtlMillis(register.getInstance().getLease().getTtlMillis())
                    .build();
        } else if (request instanceof UpdateRequest) {
            return UpdateResponse.newBuilder().setHeader(responseHeader).build();
        } else if (request instanceof DeregisterRequest) {
            return DeregisterResponse.newBuilder().setHeader(responseHeader).build();
        } else if (request instanceof DiscoverRequest) {
            return DiscoverResponse.newBuilder().setHeader(responseHeader).build();
        } else if (request instanceof StatusRequest) {
            return StatusResponse.newBuilder()
                    .setHeader(responseHeader)
                    .setReady(true)
                    .build();
        } else if (request instanceof ListMembersRequest) {
            return ListMembersResponse.newBuilder()
                    .setHeader(responseHeader)
                    .addAllMembers(members)
                    .build();
        } else if (request instanceof ListServicesRequest) {
            return ListServicesResponse.newBuilder().setHeader(responseHeader).build();
        } else if (request instanceof WatchRequest) {
            return WatchResponse.newBuilder()
                    .setSynced(WatchSynced.newBuilder().setHeader(responseHeader))
                    .build();
        } else if (request instanceof KeepAliveRequest renewals) {
            return KeepAliveResponse.newBuilder()
                    .setHeader(responseHeader)
                    .setCorrelationId(renewals.getCorrelationId())
                    .build();
        }
        return Status.UNIMPLEMENTED.asRuntimeException();
    }

    /** Closes all connections abruptly and stops listening. */
    public void stop() {
        server.shutdownNow();
        try {
            server.awaitTermination(5, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Starts listening again on the same port. */
    public void restart() {
        ClosedPorts.awaitFree(port);
        server = start();
    }

    @Override
    public void close() {
        stop();
    }

    private Server start() {
        try {
            return settings.apply(NettyServerBuilder.forAddress(new InetSocketAddress("localhost", port)))
                    .directExecutor()
                    .addTransportFilter(new ConnectionCounter())
                    .addService(new FakeRegistrationService())
                    .addService(new FakeDiscoveryService())
                    .addService(new FakeAdminService())
                    .build()
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @SuppressWarnings("unchecked") // the script returns the right response type
    private <R> void reply(Object request, StreamObserver<R> responses, boolean last) {
        received.add(request);
        Object reply = script.apply(request);
        if (reply instanceof StatusRuntimeException error) {
            responses.onError(error);
        } else if (reply != NO_RESPONSE) {
            responses.onNext((R) reply);
            if (last) {
                responses.onCompleted();
            }
        }
    }

    private final class ConnectionCounter extends ServerTransportFilter {
        @Override
        public Attributes transportReady(Attributes transport) {
            connections.incrementAndGet();
            return transport;
        }

        @Override
        public void transportTerminated(@Nullable Attributes transport) {
            connections.addAndGet(transport == null ? 0 : -1); // null if it never became ready
        }
    }

    private final class FakeRegistrationService extends RegistrationServiceGrpc.RegistrationServiceImplBase {
        @Override
        public void register(RegisterRequest request, StreamObserver<RegisterResponse> responses) {
            reply(request, responses, true);
        }

        @Override
        public void update(UpdateRequest request, StreamObserver<UpdateResponse> responses) {
            reply(request, responses, true);
        }

        @Override
        public void deregister(DeregisterRequest request, StreamObserver<DeregisterResponse> responses) {
            reply(request, responses, true);
        }

        @Override
        public void renew(RenewRequest request, StreamObserver<RenewResponse> responses) {
            reply(request, responses, true);
        }

        @Override
        public StreamObserver<KeepAliveRequest> keepAlive(StreamObserver<KeepAliveResponse> responses) {
            keepAliveStreams.incrementAndGet();
            return new StreamObserver<>() {
                @Override
                public void onNext(KeepAliveRequest request) {
                    reply(request, responses, false);
                }

                @Override
                public void onError(Throwable error) {}

                @Override
                public void onCompleted() {
                    responses.onCompleted();
                }
            };
        }
    }

    private final class FakeDiscoveryService extends DiscoveryServiceGrpc.DiscoveryServiceImplBase {
        @Override
        public void watch(WatchRequest request, StreamObserver<WatchResponse> responses) {
            reply(request, responses, false);
        }

        @Override
        public void discover(DiscoverRequest request, StreamObserver<DiscoverResponse> responses) {
            reply(request, responses, true);
        }

        @Override
        public void getInstance(GetInstanceRequest request, StreamObserver<GetInstanceResponse> responses) {
            reply(request, responses, true);
        }

        @Override
        public void listServices(ListServicesRequest request, StreamObserver<ListServicesResponse> responses) {
            reply(request, responses, true);
        }
    }

    private final class FakeAdminService extends AdminServiceGrpc.AdminServiceImplBase {
        @Override
        public void status(StatusRequest request, StreamObserver<StatusResponse> responses) {
            reply(request, responses, true);
        }

        @Override
        public void listMembers(ListMembersRequest request, StreamObserver<ListMembersResponse> responses) {
            reply(request, responses, true);
        }
    }
}
