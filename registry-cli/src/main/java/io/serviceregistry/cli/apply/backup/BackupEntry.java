package io.serviceregistry.cli.apply.backup;

import io.serviceregistry.cli.apply.ManagedResource;

/**
 * A resource in a backup.
 *
 * @param exclusion why the resource cannot be imported, or empty if it can
 */
public record BackupEntry(ManagedResource resource, String exclusion) {

    static BackupEntry of(ManagedResource resource) {
        return new BackupEntry(resource, resource.findExclusion().orElse(""));
    }
}
