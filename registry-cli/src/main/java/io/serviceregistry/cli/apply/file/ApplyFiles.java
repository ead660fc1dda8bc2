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
 * @param skipped a message for each file that was not read although it may have been meant as configuration
 * @param unrelated the YAML and JSON files that belong to other tools
 * @param emptyDirectories the subdirectories whose files may be missing, such as a Git submodule that was not fetched
 */
public record ApplyFiles(
        ApplySet set,
        boolean namesSet,
        List<ManagedResource> resources,
        Map<ResourceId, String> locations,
        List<String> skipped,
        List<Path> unrelated,
        List<Path> emptyDirectories,
        List<String> warnings) {}
