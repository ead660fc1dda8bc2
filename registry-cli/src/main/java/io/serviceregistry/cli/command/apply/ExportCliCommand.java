package io.serviceregistry.cli.command.apply;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.apply.ApplySet;
import io.serviceregistry.cli.apply.InstanceResource;
import io.serviceregistry.cli.apply.LiveResourceReader;
import io.serviceregistry.cli.apply.ManagedResource;
import io.serviceregistry.cli.apply.OwnPermissions;
import io.serviceregistry.cli.apply.ResourceId;
import io.serviceregistry.cli.apply.ResourceKind;
import io.serviceregistry.cli.apply.ResourceSelector;
import io.serviceregistry.cli.apply.file.ApplyFileWriter;
import io.serviceregistry.cli.command.common.AtomicOutputFile;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.migration.ConsulCatalogReader;
import io.serviceregistry.cli.migration.ConsulCheckFiles;
import io.serviceregistry.cli.migration.ConsulEntryConverter;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.internal.AccessSyntax;
import io.serviceregistry.internal.EscapedServiceNames;
import io.serviceregistry.proto.v1.Verb;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code export} command, which writes the files that {@code apply} reads. */
@Command(
        name = "export",
        description = {
            "Write instances, grants, keys and quotas to files for 'apply'.",
            "Without a selection, exports the instances without a TTL, the keys and the quota of one namespace, and the grants, as far as you may read them.",
            "With --from-consul, exports services of a real Consul instead, with checks that the cluster runs."
        })
public final class ExportCliCommand extends CliCommand {
    /** A resource, the reason to skip it, and what it would lose by being exported. */
    private record Candidate(ManagedResource resource, Optional<String> obstacle, List<String> losses) {}

    @Parameters(index = "0", paramLabel = "DIR", description = "Directory for the files, which must be new or empty.")
    private Path directory = Path.of("");

    @Option(
            names = "--set",
            required = true,
            paramLabel = "NAME",
            description = "Name of the set, which must be unique in the cluster.")
    private String setName = "";

    @Mixin
    private ResourceSelectionOptions selection = new ResourceSelectionOptions();

    @Option(
            names = "--grants",
            paramLabel = "WHO",
            description = "Select grants. The name may end in the wildcard *. Repeatable.")
    private List<String> principals = new ArrayList<>();

    @Option(
            names = "--from-consul",
            paramLabel = "URL",
            description =
                    "Read the services of --service from Consul, such as http://127.0.0.1:8500. Uses the variables of"
                            + " Consul's commands, such as CONSUL_HTTP_TOKEN and CONSUL_CACERT.")
    private @Nullable String consulUrl;

    @Option(
            names = "--from-consul-data-dir",
            paramLabel = "DIR",
            description = "The data_dir of a Consul agent, which has the full definitions of the checks that were"
                    + " registered through its API. Repeatable.")
    private List<Path> consulDataDirectories = new ArrayList<>();

    @Override
    protected void execute() throws IOException {
        ApplySet set = new ApplySet(setName);
        requireEmptyDirectory();
        ApplyFileWriter writer = new ApplyFileWriter(set);
        ObjectNode json = WriteResultJson.empty().put("directory", directory.toString());
        ArrayNode skipped = json.putArray("skipped");
        List<String> lines = new ArrayList<>();
        int exported = 0;
        int excluded = 0;
        require(consulUrl != null || consulDataDirectories.isEmpty(), "--from-consul-data-dir needs --from-consul");
        List<Candidate> candidates = consulUrl == null
                ? read().stream()
                        .map(each -> new Candidate(each, findOtherOwner(each, set), List.of()))
                        .toList()
                : readConsul(consulUrl);
        ArrayNode warnings = json.putArray("warnings");
        for (Candidate candidate : candidates) {
            ManagedResource resource = candidate.resource();
            if (resource.findExclusion().isPresent()) {
                excluded++;
                continue;
            }
            Optional<String> reason = candidate.obstacle();
            if (reason.isEmpty()) {
                reason = writer.add(resource);
            }
            if (reason.isPresent()) {
                skipped.add(resource.id().toJson().put("reason", reason.get()));
                lines.add(TerminalEscaper.escape("skip " + resource.id() + ": " + reason.get()));
            } else {
                exported++;
                for (String loss : candidate.losses()) {
                    warnings.add(resource.id() + ": " + loss);
                    lines.add(TerminalEscaper.escape("warning: " + resource.id() + ": " + loss));
                }
            }
        }
        Map<String, String> files = writer.files();
        Files.createDirectories(directory);
        for (Map.Entry<String, String> file : files.entrySet()) {
            AtomicOutputFile.at(directory.resolve(file.getKey()), false)
                    .write(temporary -> Files.writeString(temporary, file.getValue(), StandardOpenOption.SYNC));
        }
        lines.add(exported + " exported to " + directory + ", " + skipped.size() + " skipped, " + excluded
                + " excluded as temporary.");
        session.print(json.put("exported", exported).put("excluded", excluded), lines);
    }

    /** The API does not reveal that Consul registered an instance, except through its id. Adopting it would remove its Consul fields. */
    private Optional<String> findOtherOwner(ManagedResource resource, ApplySet set) {
        if (resource.isOwned()) {
            return resource.isOwnedBy(set) ? Optional.empty() : Optional.of("another set owns it");
        }
        return resource instanceof InstanceResource instance
                        && instance.spec().key().instanceId().matches("[^/]+/[^/].*")
                        && selection.selectors().isEmpty()
                ? Optional.of("its id has the form NODE/ID of the Consul API; --service exports it anyway")
                : Optional.empty();
    }

    /** Needs a selection, because Consul's catalog does not tell which services register themselves. */
    private List<Candidate> readConsul(String url) throws IOException {
        List<ResourceSelector> selectors = selection.selectors();
        require(
                !selectors.isEmpty()
                        && principals.isEmpty()
                        && selectors.stream().allMatch(selector -> selector.kind() == ResourceKind.INSTANCE),
                "--from-consul needs --service, and exports no keys or grants");
        ConsulCatalogReader consul = new ConsulCatalogReader(url, session::variable);
        ConsulEntryConverter converter =
                new ConsulEntryConverter(selection.namespace(), ConsulCheckFiles.read(consulDataDirectories));
        List<Candidate> found = new ArrayList<>();
        for (String service : consul.serviceNames()) {
            if (selectors.stream()
                    .anyMatch(selector -> AccessSyntax.matches(
                            selector.pattern().split("/", 2)[0], EscapedServiceNames.escape(service)))) {
                converter.convert(consul.entries(service)).stream()
                        .map(each ->
                                new Candidate(new InstanceResource(each.spec(), 0), each.obstacle(), each.losses()))
                        .filter(each -> selectors.stream()
                                .anyMatch(selector ->
                                        selector.matches(each.resource().id())))
                        .forEach(found::add);
            }
        }
        ResourceSelectionOptions.requireMatches(
                selectors,
                found.stream().map(each -> each.resource().id()).toList(),
                "the part of Consul's catalog that you may read");
        return found;
    }

    private static void require(boolean condition, String error) {
        if (!condition) {
            throw new CliException(CliExitCode.USAGE, "USAGE", error);
        }
    }

    private Collection<ManagedResource> read() {
        LiveResourceReader live = new LiveResourceReader(session.client());
        String namespace = selection.namespace();
        List<ResourceSelector> selectors = selection.selectors();
        principals.forEach(who -> selectors.add(new ResourceSelector(ResourceKind.GRANT, "", who)));
        if (selectors.isEmpty()) {
            return readAll(live, namespace);
        }
        Map<ResourceId, ManagedResource> found = new TreeMap<>();
        for (ResourceSelector selector : selectors) {
            List<ManagedResource> listed = switch (selector.kind()) {
                case KEY -> live.keys(namespace, selector.pattern());
                case GRANT -> live.grants();
                default ->
                    live.readableInstances(
                            selector.namespace(), selector.pattern().split("/", 2)[0]);
            };
            listed.stream()
                    .filter(resource -> selector.matches(resource.id()))
                    .forEach(resource -> found.put(resource.id(), resource));
        }
        ResourceSelectionOptions.requireMatches(
                selectors, found.keySet(), "the part of the registry that you may read");
        return found.values();
    }

    private List<ManagedResource> readAll(LiveResourceReader live, String namespace) {
        OwnPermissions permissions = live.permissions();
        List<Verb> verbs = List.of(Verb.VERB_DISCOVER, Verb.VERB_KV_READ);
        if (!permissions.isAdmin() && verbs.stream().noneMatch(verb -> permissions.allowsAny(verb, namespace))) {
            throw new CliException(
                    CliExitCode.REFUSED,
                    "PERMISSION_DENIED",
                    "export needs a token with discover or kv-read in namespace " + namespace + ", or with admin");
        }
        if (!verbs.stream().allMatch(verb -> permissions.allowsPrefix(verb, namespace, ""))) {
            session.noticeUnlessJson("Exporting only the services and keys that you may read.");
        }
        List<ManagedResource> all = new ArrayList<>(live.readableInstances(namespace));
        all.addAll(live.readableKeys(namespace));
        // With a quota in its files, a caller that may not set it could not apply its own export.
        live.findQuota(namespace).ifPresent(quota -> {
            if (permissions.allows(quota.requiredPermissions())) {
                all.add(quota);
            } else {
                session.noticeUnlessJson("Exporting no quota, because it needs the operate permission on */*.");
            }
        });
        if (permissions.isAdmin()) {
            all.addAll(live.grants());
        } else {
            session.noticeUnlessJson("Exporting no grants, because they need the admin permission.");
        }
        return all;
    }

    /** Files of an earlier export could define resources that no longer exist. Hidden files, such as .git, are allowed. */
    private void requireEmptyDirectory() throws IOException {
        boolean usable = !Files.exists(directory);
        if (Files.isDirectory(directory)) {
            try (Stream<Path> files = Files.list(directory)) {
                usable = files.allMatch(
                        file -> String.valueOf(file.getFileName()).startsWith("."));
            }
        }
        if (!usable) {
            throw new CliException(
                    CliExitCode.USAGE,
                    "FILE_EXISTS",
                    directory + " already exists (expected: a new or empty directory)");
        }
    }
}
