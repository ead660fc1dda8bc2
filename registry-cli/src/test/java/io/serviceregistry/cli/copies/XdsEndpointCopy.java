package io.serviceregistry.cli.copies;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.Channel;
import io.serviceregistry.node.protocol.xds.TestXdsClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/** The endpoints of the highest priority of one xDS name. Like a real client, it keeps them if its stream closes, and reconnects. */
final class XdsEndpointCopy {
    private final Supplier<TestXdsClient> connect;
    private TestXdsClient stream;
    private List<String> addresses;

    XdsEndpointCopy(Channel channel, String name) {
        connect = () -> new TestXdsClient(channel).subscribe(TestXdsClient.EDS, name);
        stream = connect.get();
    }

    List<String> read() {
        while (stream.unread() > 0) {
            for (JsonNode resource : stream.accept(TestXdsClient.EDS).path("resources")) {
                addresses = new ArrayList<>();
                for (JsonNode locality : resource.path("endpoints")) {
                    if (locality.path("priority").asInt() == 0) {
                        addresses.addAll(TestXdsClient.addresses(locality));
                    }
                }
            }
        }
        if (stream.isClosed()) {
            stream = connect.get();
        }
        return Objects.requireNonNull(addresses, "no endpoint list has arrived");
    }
}
