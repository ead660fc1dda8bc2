package io.serviceregistry.checks;

/** The service that a health check belongs to. Namespaces share the probe slots fairly, and so do the services of a namespace. */
public record ProbeGroup(String namespace, String service) {}
