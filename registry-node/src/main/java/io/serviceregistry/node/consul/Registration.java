package io.serviceregistry.node.consul;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.serviceregistry.node.config.Address;
import io.serviceregistry.node.config.Quoted;
import io.serviceregistry.node.core.model.Check;
import io.serviceregistry.node.core.model.Endpoint;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.service.Fitting;
import io.serviceregistry.node.service.InstanceDraft;
import io.serviceregistry.node.service.LeaseTerms;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A Consul service registration with its checks, which can be converted to a registry instance. */
record Registration(
        Document.Node node,
        String name,
        Document.Service service,
        Map<String, String> meta,
        List<Definition> checks,
        Document.Maintenance maintenance) {
    private static final Pattern ANY_ADDRESS = Pattern.compile("0\\.0\\.0\\.0|[0:]+");
    private static final Pattern HOST = Pattern.compile("[\\w.~:-]*");
    private static final Pattern WITH_PORT = Pattern.compile("[^:]*:[^:]*");
    private static final Pattern NOT_OF_AN_ID = Pattern.compile("[^!-~]+|%");

    /** Parses the body of {@code agent/service/register}. */
    static Registration ofAgent(Document.Node node, Fields body) {
        if (body.text("Name").isEmpty() && (body.has("Service") || body.has("Services"))) {
            throw Refusal.invalid(
                    "Missing service name: send the service itself, not the wrapper of an agent config file");
        }
        Registration bare = read(node, body.text("Name"), body);
        List<Fields> given = checksOf(body);
        List<Definition> checks = new ArrayList<>();
        for (Fields check : given) {
            String id = "service:" + bare.service.id() + (given.size() == 1 ? "" : ":" + (checks.size() + 1));
            checks.add(Definition.read(check, id, "Service '" + bare.name + "' check", node.address(), false));
        }
        body.requireAllRead("Token");
        requireFitForAPath("ID", bare.service.id());
        return bare.with(checks);
    }

    /** Parses a Consul service definition without its checks. */
    static Registration read(Document.Node node, String name, Fields body) {
        if (name.isEmpty()) {
            throw Refusal.invalid("Missing service name");
        }
        requireFitForAPath("Name", name);
        if (Stream.of("Kind", "Connect", "Proxy").anyMatch(body::has)
                || body.object("Connect").names("SidecarService")) {
            throw Refusal.invalid("Connect is not supported by this registry");
        }
        Fields weights = body.object("Weights");
        Document.Service service = new Document.Service(
                body.text("ID", name),
                serviceAddress(body.text("Address")),
                body.number("Port", 0),
                body.texts("Tags"),
                Math.max(1, weights.number("Passing", 1)),
                weights.isEmpty() ? 1 : weights.number("Warning", 0),
                body.flag("EnableTagOverride"),
                body.map("TaggedAddresses", (field, value) -> address(new Fields(field, value))));
        return new Registration(
                node, name, service, body.map("Meta", Fields::text), List.of(), Document.Maintenance.NONE);
    }

    /** Returns the current registration of an instance, so that it can be registered again with other checks or node data. */
    static Registration of(Listing listing) {
        Document document = listing.document();
        if (!listing.isOfThisDoor() || document.copied()) {
            throw Refusal.invalid("The checks of " + Quoted.of(listing.id())
                    + " can only be changed through the API or Consul cluster where it was registered");
        }
        return new Registration(
                document.node(),
                listing.name(),
                document.service(),
                listing.registeredMeta(),
                Definition.of(listing),
                listing.maintenance());
    }

    /**
     * Rejects a name or id that could never be addressed in a URL path. Paths lose a trailing slash and surrounding whitespace, and cannot
     * contain control characters.
     */
    static void requireFitForAPath(String field, String id) {
        if (id.endsWith("/")
                || !id.equals(id.strip())
                || id.chars().anyMatch(Character::isISOControl)
                || !UTF_8.newEncoder().canEncode(id)) {
            throw Refusal.invalid("Invalid " + field + ": " + Quoted.of(id)
                    + " (expected: no trailing slash, surrounding whitespace or control characters)");
        }
    }

    static List<Fields> checksOf(Fields body) {
        return Stream.concat(
                        Stream.of(body.object("Check")).filter(check -> !check.isEmpty()),
                        body.objects("Checks").stream())
                .toList();
    }

    /**
     * Validates a service's {@code Address} and returns the value to store. Consul clients get a port, scheme or path in it back unchanged;
     * other protocols get the parsed endpoint.
     */
    private static String serviceAddress(String given) {
        String address = given.strip();
        String host = host("service", ServiceAddress.of(address).host());
        return address.equals('[' + host + ']') ? host : address;
    }

    /** Validates a host and returns it without IPv6 brackets. {@code of} is {@code service} or {@code node}, for the error message. */
    static String host(String of, String address) {
        String host = address.strip().replaceFirst("^\\[(.*)]$", "$1");
        if (ANY_ADDRESS.matcher(host).matches()
                || !HOST.matcher(host).matches()
                || WITH_PORT.matcher(host).matches()) {
            throw Refusal.invalid("Invalid " + of + " address: " + Quoted.of(address)
                    + " (expected: the name or IP address of one host)");
        }
        return host;
    }

    Registration with(List<Definition> others) {
        return new Registration(node, name, service, meta, others, maintenance);
    }

    Registration on(Document.Node other) {
        return new Registration(other, name, service, meta, checks, maintenance);
    }

    Registration with(Document.Maintenance other) {
        return new Registration(node, name, service, meta, checks, other);
    }

    /**
     * Returns this registration merged with the checks of the previous one. A redefined check keeps its result; any other previous check is
     * retained if it matches {@code kept}.
     */
    Registration after(List<Definition> former, Predicate<Definition> kept) {
        Set<String> ids = checks.stream().map(check -> check.label().id()).collect(Collectors.toSet());
        return with(Stream.concat(
                        former.stream()
                                .filter(kept)
                                .filter(old -> !ids.contains(old.label().id())),
                        checks.stream().map(check -> check.after(former)))
                .toList());
    }

    /** Returns the host at which clients reach the service. */
    String host() {
        return service.host(node);
    }

    InstanceKey key(String namespace) {
        return InstanceKey.of(
                namespace,
                ServiceNames.toRegistry(name),
                encoded(node.name()).replace("/", "%2F") + '/' + encoded(service.id()));
    }

    /**
     * Converts this registration to a registry instance. Tags and metadata that violate the registry's rules, such as the routing rules of
     * fabio and Traefik, remain visible to Consul clients only.
     */
    InstanceDraft toDraft(String namespace, boolean copied) {
        Map<String, String> extraMeta = extraMeta();
        Map<String, String> metadata = new TreeMap<>(meta);
        metadata.keySet().removeAll(extraMeta.keySet());
        Document document = new Document(node, service, labels(), maintenance, copied, extraMeta);
        if (document.checks().stream().map(Document.Label::id).distinct().count() < checks.size()) {
            throw Refusal.invalid("Invalid check: two checks have the same CheckID");
        }
        String primary = primary(document.host());
        List<Endpoint> endpoints = new ArrayList<>(List.of(new Endpoint("", primary)));
        List<Check> named = new ArrayList<>();
        for (Definition check : checks) {
            String key = check.label().key(named.size());
            String endpoint = check.target().isEmpty() || check.target().equals(primary) ? "" : "check-" + key;
            if (!endpoint.isEmpty()) {
                endpoints.add(new Endpoint(endpoint, check.target()));
            }
            named.add(check.toCheck(key, endpoint));
        }
        String zone = meta.getOrDefault("zone", node.meta().getOrDefault("zone", ""));
        return new InstanceDraft(
                key(namespace),
                endpoints,
                metadata,
                Fitting.tags(service.tags().stream()),
                Fitting.zone(zone),
                Weights.inTheRegistry(service.passing()),
                maintenance.status(),
                named,
                lease(),
                document.toOrigin());
    }

    /**
     * Returns the metadata entries that are valid in Consul but do not fit into an instance. Entries that are invalid in both are left for
     * instance validation to reject.
     */
    private Map<String, String> extraMeta() {
        Map<String, String> extra = new TreeMap<>(meta);
        extra.keySet().removeAll(Fitting.metadata(new TreeMap<>(meta)).keySet());
        extra.keySet()
                .removeIf(key -> meta.size() > Export.MAX_META
                        || !Export.META_KEY.matcher(key).matches());
        return extra;
    }

    /**
     * Returns the URI of the primary endpoint, inferring the scheme, for which Consul has no field. A service without a port gets the
     * scheme's default port, so that other protocols still see its host.
     */
    private String primary(String host) {
        ServiceAddress given = ServiceAddress.of(service.address());
        String usualScheme = Boolean.parseBoolean(meta.get("secure")) ? "https" : "http";
        String scheme = given.scheme().isEmpty() ? usualScheme : given.scheme();
        int usualPort = scheme.equals("https") ? 443 : 80;
        int port = given.port() == 0 ? service.port() : given.port();
        String at = "://" + new Address(host, port == 0 ? usualPort : port);
        return checks.stream()
                .map(Definition::target)
                .filter(target -> target.startsWith("grpc") && target.endsWith(at))
                .findFirst()
                .orElse(scheme + at);
    }

    /** Returns the check that becomes the instance's lease: the first TTL check whose TTL does not exceed the maximum lease TTL. */
    private Optional<Definition> findLease() {
        return checks.stream()
                .filter(check -> check.ttlMillis() != 0 && check.ttlMillis() <= LeaseTerms.MAX_TTL_MILLIS)
                .findFirst();
    }

    /** Returns the check attributes to store. Each TTL check other than the one that became the lease gets its own timer. */
    private List<Document.Label> labels() {
        Optional<Definition> lease = findLease();
        return checks.stream()
                .map(check -> check.label().withTimer(lease.equals(Optional.of(check)) ? 0 : check.ttlMillis(), 0))
                .toList();
    }

    /**
     * Returns the lease terms. An expired instance is removed only if its check sets {@code DeregisterCriticalServiceAfter}, because Spring
     * Cloud Consul 5 never re-registers.
     */
    private LeaseTerms lease() {
        return findLease()
                .map(ttl -> new LeaseTerms(
                        Math.max(LeaseTerms.MIN_TTL_MILLIS, ttl.ttlMillis()),
                        false,
                        ttl.removeAfterMillis(),
                        ttl.removeAfterMillis() == 0))
                .orElse(new LeaseTerms(null, true, null, true));
    }

    private static Address address(Fields tagged) {
        return new Address(tagged.text("Address"), tagged.number("Port", 0));
    }

    private static String encoded(String text) {
        return encoded(NOT_OF_AN_ID, text);
    }

    /** Percent-encodes the matches of a pattern. */
    static String encoded(Pattern unsafe, String text) {
        return unsafe.matcher(text)
                .replaceAll(found -> URLEncoder.encode(found.group(), UTF_8).replace("+", "%20"));
    }
}
