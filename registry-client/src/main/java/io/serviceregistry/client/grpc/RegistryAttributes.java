package io.serviceregistry.client.grpc;

import io.grpc.Attributes;
import io.serviceregistry.client.InstanceKey;

/**
 * The attributes that the {@code registry:} name resolver sets on each {@link io.grpc.EquivalentAddressGroup}, for use by gRPC load
 * balancing policies.
 */
public final class RegistryAttributes {

    /** The key of the instance to which the address group belongs. */
    public static final Attributes.Key<InstanceKey> INSTANCE = Attributes.Key.create("io.serviceregistry.instance");

    /** The zone (failure domain) of the instance. Absent if the instance has none. */
    public static final Attributes.Key<String> ZONE = Attributes.Key.create("io.serviceregistry.zone");

    /** The load balancing weight of the instance, 1 to 1,000,000. */
    public static final Attributes.Key<Integer> WEIGHT = Attributes.Key.create("io.serviceregistry.weight");

    private RegistryAttributes() {}
}
