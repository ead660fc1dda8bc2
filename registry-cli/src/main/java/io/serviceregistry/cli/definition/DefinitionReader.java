package io.serviceregistry.cli.definition;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.util.NetUtil;
import io.serviceregistry.client.Endpoint;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.client.grpc.EndpointUri;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses instance definitions. Validates them against the registry's limits offline, so that each error has a line number. */
public final class DefinitionReader {
    /** Maximum length of a namespace, service name or instance id. */
    public static final int MAX_NAME = 255;
    /** Maximum number of instances per agent, which is the number of leases that the client renews in one request. */
    public static final int MAX_INSTANCES = 10_000;

    static final String FORMAT_HINT =
            "services: [{service: web, endpoint: \"http://10.0.0.7:80\"}]; Consul's files need --consul-config, see docs/guides/migrate.md";

    static final int MAX_SHORT_NAME = 64;
    private static final int MAX_URI = 2_048;
    private static final int MAX_ENDPOINTS = 16;
    private static final int MAX_CHECKS = 16;
    static final int MAX_LABELS = 64; // for tags and for metadata entries
    static final int MAX_LABEL = 128;
    static final int MAX_METADATA_BYTES = 8_192;
    private static final int MAX_WEIGHT = 1_000_000;
    private static final Pattern NAMED = Pattern.compile("([A-Za-z0-9._-]{1,64})=(.+)");

    private DefinitionReader() {}

    /** Parses all definitions of a file. Only definitions from files may contain command checks. {@code namespace} is the default. */
    static List<InstanceDefinition> ofFile(Path file, String text, String namespace, DefinitionLinter linter) {
        YamlMapping root = new YamlMapping(YamlOrJsonParser.ofFile(file, text, linter));
        rejectConsulFormat(root);
        List<YamlValue> services = root.find("services")
                .orElseThrow(() -> root.required("services").invalid("a list; for none, write services: []"))
                .list(MAX_INSTANCES);
        root.rejectUnknownKeys();
        Map<InstanceKey, InstanceDefinition> all = new LinkedHashMap<>();
        for (YamlValue service : services) {
            InstanceDefinition definition =
                    read(service, null, namespace, file.toAbsolutePath().getParent());
            InstanceDefinition first = all.putIfAbsent(definition.key(), definition);
            if (first != null) {
                throw duplicateError(first, definition);
            }
        }
        services.forEach(linter::checkEntry);
        return List.copyOf(all.values());
    }

    /**
     * Rejects Consul service definitions, which have a top-level {@code service} or {@code services} with entries that use {@code name}.
     */
    public static void rejectConsulFormat(YamlMapping root) {
        Optional<YamlValue> entries = root.peek("services").or(() -> root.peek("service"));
        for (YamlValue entry :
                entries.map(value -> value.list(Integer.MAX_VALUE)).orElse(List.of())) {
            if (!entry.isText() && !entry.isList()) {
                YamlMapping keys = new YamlMapping(entry);
                if (keys.peek("name").isPresent() && keys.peek("service").isEmpty()) {
                    throw new DefinitionException(
                            entry.location(),
                            "has name instead of service, like a service definition of Consul (expected: " + FORMAT_HINT
                                    + ')');
                }
            }
        }
    }

    /**
     * Parses one definition from the API or from container labels. Command checks are not allowed.
     *
     * @param key the instance key, or null to read it from the entry
     */
    public static InstanceDefinition ofEntry(YamlValue entry, @Nullable InstanceKey key) {
        return read(entry, key, InstanceKey.DEFAULT_NAMESPACE, null);
    }

    /** Returns an instance key, validated against the registry's naming rules. */
    public static InstanceKey key(YamlValue namespace, YamlValue service, YamlValue id) {
        return new InstanceKey(namespace.name(MAX_NAME), service.name(MAX_NAME), id.printableAscii(MAX_NAME));
    }

    /** Returns the error for a duplicate definition of an instance. */
    public static DefinitionException duplicateError(InstanceDefinition first, InstanceDefinition second) {
        return new DefinitionException(
                second.location(),
                second.key() + " is already defined by " + first.location() + " (expected: a unique id)");
    }

    private static InstanceDefinition read(
            YamlValue entry, @Nullable InstanceKey key, String namespace, @Nullable Path folder) {
        YamlMapping section = new YamlMapping(entry);
        List<Endpoint> endpoints = endpoints(section.list("endpoint", MAX_ENDPOINTS));
        InstanceSpec spec = new InstanceSpec(
                key == null ? keyOf(section, namespace, endpoints, entry.location()) : key,
                endpoints,
                section.find("metadata").map(DefinitionReader::metadata).orElse(Map.of()),
                Set.of(),
                section.find("zone").map(zone -> zone.name(MAX_SHORT_NAME)).orElse(""),
                section.find("weight")
                        .map(weight -> weight.number(1, MAX_WEIGHT))
                        .orElse(InstanceSpec.DEFAULT_WEIGHT),
                ReportedStatus.UP,
                List.of(),
                lease(section));
        DefinedTags tags = DefinedTags.read(section);
        List<YamlValue> checks = section.list("check", MAX_CHECKS);
        section.rejectUnknownKeys();
        InstanceDefinition definition = new InstanceDefinition(
                tags.applyTo(spec),
                checks.stream()
                        .map(new CheckDefinitionReader(spec, folder)::read)
                        .toList(),
                entry.location());
        definition.allTags().requireWithinLimits(entry);
        return definition;
    }

    private static InstanceKey keyOf(YamlMapping section, String namespace, List<Endpoint> endpoints, String location) {
        Optional<YamlValue> address = endpoints.stream()
                .findFirst()
                .flatMap(first -> EndpointUri.read(first.uri()))
                .map(uri -> YamlValue.of(location, "id", NetUtil.toSocketAddressString(uri.host(), uri.port())));
        return key(
                section.find("namespace").orElse(YamlValue.of(location, "namespace", namespace)),
                section.required("service"),
                section.find("id").or(() -> address).orElseGet(() -> section.required("id")));
    }

    private static List<Endpoint> endpoints(List<YamlValue> values) {
        List<Endpoint> endpoints = new ArrayList<>();
        Set<String> names = new HashSet<>();
        for (YamlValue value : values) {
            String text = value.printableAscii(MAX_URI);
            Matcher named = NAMED.matcher(text);
            Endpoint endpoint = named.matches() ? new Endpoint(named.group(1), named.group(2)) : Endpoint.of(text);
            if (!isUri(endpoint.uri())) {
                throw value.invalid("a URI with scheme, host and port, such as http://10.0.0.7:8080");
            }
            if (!endpoint.name().isEmpty() && !names.add(endpoint.name())) {
                throw value.invalid("a unique name");
            }
            endpoints.add(endpoint);
        }
        return endpoints;
    }

    private static boolean isUri(String text) {
        try {
            return new URI(text).isAbsolute() && EndpointUri.read(text).isPresent();
        } catch (URISyntaxException e) {
            return false;
        }
    }

    private static Map<String, String> metadata(YamlValue pairs) {
        Map<String, String> metadata = new LinkedHashMap<>();
        int bytes = 0;
        for (YamlValue pair : pairs.pairs(MAX_LABELS)) {
            metadata.put(YamlValue.of(pair.location(), pairs.key(), pair.key()).printableAscii(MAX_LABEL), pair.text());
            bytes += pair.key().length() + pair.text().getBytes(UTF_8).length;
            if (bytes > MAX_METADATA_BYTES) {
                throw new DefinitionException(
                        pair.location(),
                        pair.key() + ": too long (expected: metadata of at most " + MAX_METADATA_BYTES
                                + " bytes in all)");
            }
        }
        return metadata;
    }

    private static LeasePolicy lease(YamlMapping section) {
        LeasePolicy lease = section.find("ttl")
                .map(ttl -> LeasePolicy.ofTtl(ttl.duration(Duration.ofSeconds(1), Duration.ofDays(1))))
                .orElse(LeasePolicy.DEFAULT);
        return section.find("remove-after")
                .map(after -> after.keyword().equals("never")
                        ? lease.withoutRemoval()
                        : lease.withRemoveAfter(after.duration(Duration.ZERO, Duration.ofDays(7))))
                .orElse(lease);
    }
}
