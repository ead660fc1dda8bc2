package io.serviceregistry.node.protocol.consul.model;

import io.serviceregistry.internal.InstanceSanitizer;
import io.serviceregistry.internal.consul.ConsulMapping;
import io.serviceregistry.internal.consul.ConsulServiceAddress;
import io.serviceregistry.internal.consul.ConsulServiceDefinition;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.EndpointAddresses;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A Consul service registration with its checks, which can be converted to a registry instance. */
public record ConsulRegistration(
        ConsulInstanceData.Node node,
        String name,
        ConsulInstanceData.Service service,
        Map<String, String> meta,
        List<ConsulCheckDefinition> checks,
        ConsulInstanceData.Maintenance maintenance) {
    /** The metadata keys that Consul accepts. */
    public static final Pattern META_KEY = Pattern.compile("(?!consul-)[\\w-]{1,128}");

    /** Maximum number of metadata entries that Consul accepts. */
    public static final int MAX_META = 64;

    /** Parses the body of {@code agent/service/register}. */
    public static ConsulRegistration ofAgent(ConsulInstanceData.Node node, ConsulJsonObject body) {
        if (body.text("Name").isEmpty() && (body.has("Service") || body.has("Services"))) {
            throw ConsulApiException.invalid(
                    "Missing service name: send the service itself, not the wrapper of an agent config file");
        }
        ConsulRegistration withoutChecks = of(node, ConsulServiceDefinition.readForAgent(body));
        List<ConsulCheckDefinition> checks = new ArrayList<>();
        for (var check :
                ConsulServiceDefinition.checks(withoutChecks.service.id(), withoutChecks.name, checksOf(body))) {
            checks.add(ConsulCheckDefinition.read(check.fields(), check.id(), check.name(), node.address(), false));
        }
        body.requireAllRead("Token");
        return withoutChecks.with(checks);
    }

    /** Returns the registration of a service without checks. */
    public static ConsulRegistration of(ConsulInstanceData.Node node, ConsulServiceDefinition given) {
        SortedMap<String, HostPort> tagged = new TreeMap<>();
        given.taggedAddresses().forEach((key, at) -> tagged.put(key, new HostPort(at.address(), at.port())));

        ConsulInstanceData.Service service = new ConsulInstanceData.Service(
                given.id(),
                given.address(),
                given.port(),
                given.tags(),
                given.passingWeight(),
                given.warningWeight(),
                given.enableTagOverride(),
                tagged,
                given.ports().stream()
                        .map(each -> new ConsulInstanceData.NamedPort(each.name(), each.port(), each.isDefault()))
                        .toList(),
                given.locality().region(),
                given.locality().zone(),
                given.socketPath());
        return new ConsulRegistration(
                node, given.name(), service, given.meta(), List.of(), ConsulInstanceData.Maintenance.NONE);
    }

    /** Returns the current registration of an instance, so that it can be registered again with other checks or node data. */
    public static ConsulRegistration of(ConsulInstance listing) {
        ConsulInstanceData document = listing.document();
        if (!listing.isConsulRegistered() || document.copied()) {
            throw ConsulApiException.invalid("The checks of " + MessageEscaper.quote(listing.id())
                    + " can only be changed through the API or Consul cluster where it was registered");
        }
        return new ConsulRegistration(
                document.node(),
                listing.name(),
                document.service(),
                listing.registeredMeta(),
                ConsulCheckDefinition.of(listing),
                listing.maintenance());
    }

    public static List<ConsulJsonObject> checksOf(ConsulJsonObject body) {
        return Stream.concat(
                        Stream.of(body.object("Check")).filter(check -> !check.isEmpty()),
                        body.objects("Checks").stream())
                .toList();
    }

    /** Validates a host and returns it without IPv6 brackets. {@code of} is {@code service} or {@code node}, for the error message. */
    public static String host(String of, String address) {
        return ConsulServiceAddress.findHost(address)
                .orElseThrow(
                        () -> ConsulApiException.invalid(of + " address", address, ConsulServiceAddress.EXPECTED_HOST));
    }

    public ConsulRegistration with(List<ConsulCheckDefinition> others) {
        return new ConsulRegistration(node, name, service, meta, others, maintenance);
    }

    /**
     * Keeps the registered weights if this registration repeats those that reads of {@code old} return. Reads reflect a weight override, and
     * may be scaled because of one on another instance.
     */
    public ConsulRegistration ignoringEchoedWeights(ConsulInstance old, ConsulWeights shown) {
        ConsulInstanceData.Service stored = old.document().service();
        if (!shown.equals(new ConsulWeights(service.passing(), service.warning()))
                || old.view().instance().declaredSpec().weight() != ConsulMapping.weight(stored.passing())) {
            return this;
        }
        return new ConsulRegistration(node, name, service.withWeightsOf(stored), meta, checks, maintenance);
    }

    public ConsulRegistration withNode(ConsulInstanceData.Node other) {
        return new ConsulRegistration(other, name, service, meta, checks, maintenance);
    }

    public ConsulRegistration with(ConsulInstanceData.Maintenance other) {
        return new ConsulRegistration(node, name, service, meta, checks, other);
    }

    /**
     * Returns this registration merged with the checks of the previous one. A redefined check keeps its result; any other previous check is
     * retained if it matches {@code retain}. The checks keep their order, because their names in the registry depend on it.
     */
    public ConsulRegistration mergeChecks(
            List<ConsulCheckDefinition> previous, Predicate<ConsulCheckDefinition> retain) {
        List<String> order = previous.stream().map(old -> old.label().id()).toList();
        Set<String> ids = checks.stream().map(check -> check.label().id()).collect(Collectors.toSet());
        return with(Stream.concat(
                        previous.stream()
                                .filter(retain)
                                .filter(old -> !ids.contains(old.label().id())),
                        checks.stream().map(check -> check.withStatusFrom(previous)))
                .sorted(Comparator.comparingInt(
                        check -> order.contains(check.label().id())
                                ? order.indexOf(check.label().id())
                                : order.size()))
                .toList());
    }

    /** Returns the host at which clients reach the service. */
    public String host() {
        return service.host(node);
    }

    public InstanceKey key(String namespace) {
        return InstanceKey.of(
                namespace,
                ConsulServiceNames.toRegistry(name),
                ConsulMapping.idPart(node.name()).replace("/", "%2F") + '/' + ConsulMapping.idPart(service.id()));
    }

    /**
     * Converts this registration to a registry instance, or throws a {@link ConsulApiException} if the instance is invalid.
     *
     * @param nameField the field of the request that contains the service name
     */
    public InstanceSpec.Builder toValidDraft(String namespace, String nameField) {
        InstanceSpec.Builder draft = toDraft(namespace, false);
        try {
            var unused = InstanceValidator.spec("instance", draft);
            return draft;
        } catch (FieldValidationException e) {
            throw ConsulFieldErrors.of(e, this, nameField);
        }
    }

    /**
     * Converts this registration to a registry instance. Tags and metadata that violate the registry's rules, such as the routing rules of
     * fabio and Traefik, remain visible to Consul clients only.
     */
    public InstanceSpec.Builder toDraft(String namespace, boolean copied) {
        Map<String, String> extraMeta = extraMeta();
        SortedMap<String, String> metadata = new TreeMap<>(meta);
        metadata.keySet().removeAll(extraMeta.keySet());
        ConsulInstanceData document =
                new ConsulInstanceData(node, service, labels(), maintenance, copied, extraMeta).withNode(node);
        if (document.checks().stream()
                        .map(ConsulInstanceData.CheckLabel::id)
                        .distinct()
                        .count()
                < checks.size()) {
            throw ConsulApiException.invalid("Invalid check: two checks have the same CheckID: make each one unique");
        }
        String primary = ConsulMapping.endpoint(
                service.address(),
                service.port(),
                meta,
                node.address(),
                checks.stream().map(ConsulCheckDefinition::target));
        List<Endpoint> endpoints = new ArrayList<>(List.of(new Endpoint("", primary)));
        List<HealthCheck> named = new ArrayList<>();
        for (ConsulCheckDefinition check : checks) {
            String key = check.label().key(named.size());
            String endpoint = check.target().isEmpty() || check.target().equals(primary)
                    ? ""
                    : EndpointAddresses.CHECK_PREFIX + key;
            if (!endpoint.isEmpty()) {
                endpoints.add(new Endpoint(endpoint, check.target()));
            }
            named.add(check.toCheck(key, endpoint));
        }
        String zone = ConsulMapping.zone(meta, service.zone(), node.meta());
        InstanceSpec.Builder spec = InstanceSpec.builder(key(namespace))
                .endpoints(endpoints)
                .metadata(metadata)
                .tags(InstanceSanitizer.tags(service.tags().stream()))
                .zone(InstanceSanitizer.zone(zone))
                .weight(ConsulMapping.weight(service.passing()))
                .status(NodeHealthCheck.status(document, named, maintenance.status()))
                .checks(NodeHealthCheck.addTo(named, document))
                .origin(document.toOrigin());
        // An expired instance is removed only if its check sets DeregisterCriticalServiceAfter, because Spring Cloud
        // Consul 5 never re-registers.
        findLeaseCheck()
                .ifPresent(ttl -> spec.ttlMillis(ttl.ttlMillis())
                        .removeAfterMillis(
                                ttl.removeAfterMillis() == 0 ? InstanceSpec.NEVER_REMOVE : ttl.removeAfterMillis()));
        return spec;
    }

    /**
     * Returns the metadata entries that are valid in Consul but do not fit into an instance. Entries that are invalid in both are left for
     * instance validation to reject.
     */
    private Map<String, String> extraMeta() {
        Map<String, String> extra = new TreeMap<>(meta);
        extra.keySet().removeAll(InstanceSanitizer.metadata(new TreeMap<>(meta)).keySet());
        extra.keySet()
                .removeIf(
                        key -> meta.size() > MAX_META || !META_KEY.matcher(key).matches());
        return extra;
    }

    /** Returns the check that becomes the instance's lease: the first TTL check whose TTL is in the range of lease TTLs. */
    Optional<ConsulCheckDefinition> findLeaseCheck() {
        return checks.stream()
                .filter(check -> check.ttlMillis() >= InstanceValidator.MIN_TTL_MILLIS
                        && check.ttlMillis() <= InstanceValidator.MAX_TTL_MILLIS)
                .findFirst();
    }

    /** Returns the check attributes to store. Each TTL check other than the one that became the lease gets its own timer. */
    private List<ConsulInstanceData.CheckLabel> labels() {
        Optional<ConsulCheckDefinition> lease = findLeaseCheck();
        return checks.stream()
                .map(check -> check.ttlMillis() == 0 || lease.equals(Optional.of(check))
                        ? check.label().withTimer(0, 0)
                        : check.label()
                                .withTimer(check.ttlMillis(), check.label().beats()))
                .toList();
    }
}
