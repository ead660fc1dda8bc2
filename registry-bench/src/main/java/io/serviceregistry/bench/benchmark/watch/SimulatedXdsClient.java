package io.serviceregistry.bench.benchmark.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.serviceregistry.testkit.Unchecked;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * An xDS client that subscribes as gRPC does: to the listener of a service, then to its cluster, and then to its endpoints. It acknowledges
 * every response, but does not parse the resources, because a thousand clients share the machine with the nodes.
 */
public final class SimulatedXdsClient extends ClientCall.Listener<byte[]> implements AutoCloseable {
    private static final MethodDescriptor<byte[], byte[]> METHOD = MethodDescriptor.newBuilder(
                    new ByteArrayMarshaller(), new ByteArrayMarshaller())
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
            .setFullMethodName("envoy.service.discovery.v3.AggregatedDiscoveryService/StreamAggregatedResources")
            .build();

    private static final ByteString LISTENER = typeUrl("listener.v3.Listener");
    private static final ByteString CLUSTER = typeUrl("cluster.v3.Cluster");
    private static final ByteString ENDPOINTS = typeUrl("endpoint.v3.ClusterLoadAssignment");

    // The field numbers of DiscoveryRequest and DiscoveryResponse, which are equal for the fields that both have.
    private static final int VERSION = 1;
    private static final int RESOURCE_NAMES = 3;
    private static final int TYPE_URL = 4;
    private static final int NONCE = 5;

    private final int number;
    private final ClientCall<byte[], byte[]> call;
    private final ByteString service;
    private final ChangeArrivals arrivals;
    private ByteString endpointsVersion = ByteString.EMPTY;
    private volatile byte[] firstEndpoints = new byte[0];
    private boolean closed;

    private SimulatedXdsClient(int number, ClientCall<byte[], byte[]> call, String service, ChangeArrivals arrivals) {
        this.number = number;
        this.call = call;
        this.service = ByteString.copyFromUtf8(service);
        this.arrivals = arrivals;
    }

    /** Starts a client, which runs until it is closed or its channel is shut down. */
    public static SimulatedXdsClient start(int number, Channel channel, String service, ChangeArrivals arrivals) {
        ClientCall<byte[], byte[]> call = channel.newCall(METHOD, CallOptions.DEFAULT);
        SimulatedXdsClient client = new SimulatedXdsClient(number, call, service, arrivals);
        call.start(client, new Metadata());
        client.subscribe(LISTENER);
        call.request(1); // Only now, because a response must not send on the call at the same time.
        return client;
    }

    /** Returns the bytes of the first response with endpoints as Latin-1 text, once the client has synced. */
    public String firstEndpoints() {
        return new String(firstEndpoints, StandardCharsets.ISO_8859_1);
    }

    @Override
    public synchronized void close() {
        closed = true;
        call.cancel("closed", null);
    }

    @Override
    public synchronized void onMessage(byte[] message) {
        if (closed) {
            return;
        }
        UnknownFieldSet response = Unchecked.get(() -> UnknownFieldSet.parseFrom(message));
        ByteString type = read(response, TYPE_URL);
        ByteString version = read(response, VERSION);
        send(type, version, read(response, NONCE));
        if (!type.equals(ENDPOINTS)) {
            subscribe(type.equals(LISTENER) ? CLUSTER : ENDPOINTS);
        } else if (endpointsVersion.isEmpty()) {
            endpointsVersion = version;
            firstEndpoints = message;
            arrivals.onSynced();
        } else if (!version.equals(endpointsVersion)) {
            endpointsVersion = version;
            arrivals.onChange(number, message.length);
        }
        call.request(1);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        arrivals.onClose(status);
    }

    private void subscribe(ByteString type) {
        send(type, ByteString.EMPTY, ByteString.EMPTY);
    }

    private void send(ByteString type, ByteString version, ByteString nonce) {
        call.sendMessage(UnknownFieldSet.newBuilder()
                .addField(VERSION, field(version))
                .addField(RESOURCE_NAMES, field(service))
                .addField(TYPE_URL, field(type))
                .addField(NONCE, field(nonce))
                .build()
                .toByteArray());
    }

    private static UnknownFieldSet.Field field(ByteString value) {
        return UnknownFieldSet.Field.newBuilder().addLengthDelimited(value).build();
    }

    private static ByteString read(UnknownFieldSet message, int field) {
        List<ByteString> values = message.getField(field).getLengthDelimitedList();
        return values.isEmpty() ? ByteString.EMPTY : values.get(0);
    }

    private static ByteString typeUrl(String type) {
        return ByteString.copyFromUtf8("type.googleapis.com/envoy.config." + type);
    }
}
