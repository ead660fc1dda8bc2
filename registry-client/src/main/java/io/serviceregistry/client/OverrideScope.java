package io.serviceregistry.client;

import java.util.Objects;

/** The target of a status override: an instance, a service or a zone. The target need not have any registered instances. */
public sealed interface OverrideScope {

    /**
     * The scope of a status override for one instance.
     *
     * @param key the key of the instance
     */
    record OfInstance(InstanceKey key) implements OverrideScope {

        public OfInstance {
            Objects.requireNonNull(key, "key");
        }

        @Override
        public String namespace() {
            return key.namespace();
        }

        @Override
        public String toString() {
            return "instance " + key;
        }
    }

    /**
     * The scope of a status override for all instances of a service.
     *
     * @param namespace the namespace of the service
     * @param service the name of the service
     */
    record OfService(String namespace, String service) implements OverrideScope {

        public OfService {
            Objects.requireNonNull(namespace, "namespace");
            Objects.requireNonNull(service, "service");
        }

        @Override
        public String toString() {
            return "service " + namespace + '/' + service;
        }
    }

    /**
     * The scope of a status override for all instances in a zone, across all services of a namespace.
     *
     * @param namespace the namespace of the instances
     * @param zone the zone that the instances registered with
     */
    record OfZone(String namespace, String zone) implements OverrideScope {

        public OfZone {
            Objects.requireNonNull(namespace, "namespace");
            Objects.requireNonNull(zone, "zone");
        }

        @Override
        public String toString() {
            return "zone " + namespace + '/' + zone;
        }
    }

    /** Returns the override scope of one instance. */
    static OverrideScope instance(InstanceKey key) {
        return new OfInstance(key);
    }

    /** Returns the override scope of all instances of a service. */
    static OverrideScope service(String namespace, String service) {
        return new OfService(namespace, service);
    }

    /** Returns the override scope of all instances of a namespace in the given zone. */
    static OverrideScope zone(String namespace, String zone) {
        return new OfZone(namespace, zone);
    }

    /** Returns the namespace to which this scope belongs. */
    String namespace();
}
