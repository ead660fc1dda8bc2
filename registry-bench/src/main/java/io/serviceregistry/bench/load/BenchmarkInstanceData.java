package io.serviceregistry.bench.load;

import io.serviceregistry.proto.v1.Endpoint;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.InstanceSpec;

/** The instance data that the benchmarks register: about 150 bytes, and the same for every compared system. */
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
}
