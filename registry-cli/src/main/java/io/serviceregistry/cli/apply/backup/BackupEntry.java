package io.serviceregistry.cli.apply.backup;

import io.serviceregistry.cli.apply.ManagedResource;

/**
 * A resource in a backup.
 *
 * @param exclusion why the resource cannot be imported, or empty if it can
 * @param warning what an import of the resource loses, or empty
 */
public record BackupEntry(ManagedResource resource, String exclusion, String warning) {

    static BackupEntry of(ManagedResource resource) {
        return new BackupEntry(resource, resource.findExclusion().orElse(""), "");
    }
}
