package io.serviceregistry.node.protocol.xds;

import static io.serviceregistry.node.protocol.xds.XdsMessageWriter.message;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.net.limits.MemoryReservation;
import io.serviceregistry.node.protocol.common.BidiStreamMethod;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/** Subscribes to the endpoints of one name without a socket, and acknowledges every response. */
public final class InMemoryXdsClient implements BidiStreamMethod.Call {
    private final String name;
    private final Executor network;
    private final BidiStreamMethod.Listener server;
    private ByteString latest = ByteString.EMPTY;

    public InMemoryXdsClient(
            XdsServer xds, ApiCaller caller, MemoryReservation memory, Executor network, String name, String zone) {
        this.name = name;
        this.network = network;
        server = xds.open(caller, memory, this);
        XdsMessageWriter node = message().add(XdsField.NODE_LOCALITY, message().add(XdsField.LOCALITY_ZONE, zone));
        server.onRequest(message()
                .add(XdsField.REQUEST_NODE, node)
                .toByteString()
                .concat(TestXdsClient.endpointsRequest(name, latest)));
    }

    /** Returns the hosts with the first priority, which Envoy calls even if they are unreachable. */
    public List<String> calledHosts() {
        return values(latest, XdsField.RESPONSE_RESOURCES, XdsField.ANY_VALUE, XdsField.ASSIGNMENT_GROUPS)
                .filter(group -> field(group, XdsField.GROUP_PRIORITY).getVarintList().stream()
                        .allMatch(priority -> priority == 0))
                .flatMap(group -> values(
                        group,
                        XdsField.GROUP_MEMBERS,
                        XdsField.MEMBER_ENDPOINT,
                        XdsField.ENDPOINT_ADDRESS,
                        XdsField.ADDRESS_SOCKET,
                        XdsField.SOCKET_HOST))
                .map(ByteString::toStringUtf8)
                .toList();
    }

    @Override
    public void requestNext() {}

    @Override
    public boolean isReady() {
        return true;
    }

    @Override
    public void send(ByteString response) {
        latest = response;
        network.execute(() -> server.onRequest(TestXdsClient.endpointsRequest(name, response)));
    }

    @Override
    public void close(Throwable cause) {
        throw new AssertionError("the stream of " + name + " was closed", cause);
    }

    private static Stream<ByteString> values(ByteString message, XdsField... path) {
        List<ByteString> found = List.of(message);
        for (XdsField step : path) {
            List<ByteString> children = new ArrayList<>();
            found.forEach(parent -> children.addAll(field(parent, step).getLengthDelimitedList()));
            found = children;
        }
        return found.stream();
    }

    private static UnknownFieldSet.Field field(ByteString message, XdsField field) {
        try {
            return UnknownFieldSet.parseFrom(message).getField(field.number());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
