package io.serviceregistry.node.protocol.eureka.model;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.node.core.catalog.InstanceView;

/**
 * The cluster from which a Eureka list takes instances. Every cache key of the Eureka API includes it.
 *
 * @param name the name of the remote, or empty if the instances are listed as local ones
 * @param generation 0 for the local catalog. For a mirror, a number that is unique in this process and changes when the mirror is reset
 */
public record EurekaRegion(String name, long generation) {
    public static final EurekaRegion LOCAL = new EurekaRegion("", 0);

    /**
     * Returns true if the region lists the instance. A remote region lists only instances that are UP, because the Netflix client leaves the
     * others of a full fetch among its local instances.
     */
    public boolean lists(InstanceView view) {
        return listsUnhealthy() || view.isOffered();
    }

    public boolean listsUnhealthy() {
        return name.isEmpty();
    }

    /**
     * Marks the JSON of an instance as belonging to this region, and returns it.
     *
     * <p>The Netflix client reads the region only from the availability zone of an Amazon data center. It accepts the name of a region
     * followed by any one character as a zone of that region. It also keeps only one instance per id before it separates the regions, so
     * the id gets a prefix: otherwise a remote instance could replace a local one.
     */
    ObjectNode mark(ObjectNode instance) {
        if (!name.isEmpty()) {
            String id = name + ':' + instance.path("instanceId").asText();
            instance.put("instanceId", id)
                    .putObject("dataCenterInfo")
                    .put("@class", "com.netflix.appinfo.AmazonInfo")
                    .put("name", "Amazon")
                    .putObject("metadata")
                    .put("availability-zone", name + 'a')
                    .put("instance-id", id);
        }
        return instance;
    }
}
