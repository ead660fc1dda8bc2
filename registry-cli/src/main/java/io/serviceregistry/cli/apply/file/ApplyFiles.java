package io.serviceregistry.cli.apply.file;

import io.serviceregistry.cli.apply.ApplySet;
import io.serviceregistry.cli.apply.ManagedResource;
import io.serviceregistry.cli.apply.ResourceId;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The validated content of the files of one set.
 *
 * @param namesSet true if one of the files names the set
 * @param resources the resources, with the set's ownership mark
 * @param locations the file and line of each resource
 * @param skipped the files that were not read although they may have been meant as configuration
 */
public record ApplyFiles(
        ApplySet set,
        boolean namesSet,
        List<ManagedResource> resources,
        Map<ResourceId, String> locations,
        List<Path> skipped,
        List<String> warnings) {}
