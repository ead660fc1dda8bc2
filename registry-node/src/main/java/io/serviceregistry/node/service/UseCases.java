package io.serviceregistry.node.service;

/** All that callers can have done, whichever door they come through. A node has one of them for all its doors. */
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
