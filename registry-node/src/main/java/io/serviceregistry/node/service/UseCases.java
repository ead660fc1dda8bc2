package io.serviceregistry.node.service;

/** All API operations of a node. Its protocol servers share one instance. */
public record UseCases(
        Registrations registrations,
        Discovery discovery,
        Watches watches,
        Administration administration,
        OverrideList overrides,
        Backups backups,
        NamespaceList namespaces,
        PastChanges pastChanges,
        Granting granting,
        ServiceHistory history) {}
