package io.serviceregistry.client;

/**
 * The service and instance counts of one namespace.
 *
 * @param namespace the name of the namespace
 * @param services the number of services
 * @param impairedServices the number of services with at least one unhealthy instance
 * @param heldServices the number of services in self-preservation
 * @param total the number of instances
 * @param healthy the number of instances with status UP or WARN
 */
public record NamespaceSummary(
        String namespace, int services, int impairedServices, int heldServices, int total, int healthy) {}
