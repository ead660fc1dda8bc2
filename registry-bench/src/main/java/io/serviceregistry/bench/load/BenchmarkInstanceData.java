package io.serviceregistry.bench.load;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.serviceregistry.proto.v1.Endpoint;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.InstanceSpec;
import java.util.stream.Stream;

/** The instance data that the benchmarks register: about 80 characters of text, and the same for every compared system. */
public final class BenchmarkInstanceData {
    private BenchmarkInstanceData() {}

    /** Returns an instance specification that is complete except for the lease policy. */
    public static InstanceSpec.Builder of(InstanceNameGenerator.Name name) {
        return InstanceSpec.newBuilder()
                .setKey(InstanceKey.newBuilder().setService(name.service()).setInstanceId(name.id()))
                .addEndpoints(
                        Endpoint.newBuilder().setName("http").setUri("http://" + address(name.number()) + ":8080"))
                .putMetadata("version", "1.27.3")
                .putMetadata("commit", "0f3c9a1e")
                .setZone("eu-west-1a")
                .setWeight(100);
    }

    /** Returns a made-up IP address for the instance with the given number. Nothing connects to it. */
    public static String address(long number) {
        return "10." + (number >> 16 & 255) + '.' + (number >> 8 & 255) + '.' + (number & 255);
    }

    /** Decodes the values of a key-value store, as an application would, and returns the number of valid instances among them. */
    public static int countDecoded(Stream<ByteString> values) {
        return (int) values.filter(BenchmarkInstanceData::decodesToInstance).count();
    }

    private static boolean decodesToInstance(ByteString value) {
        try {
            return InstanceSpec.parseFrom(value).hasKey();
        } catch (InvalidProtocolBufferException e) {
            return false;
        }
    }
}
