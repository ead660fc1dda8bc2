package io.serviceregistry.cli.apply;

import io.serviceregistry.cli.kubernetes.sync.KubeBridgeSettings;
import io.serviceregistry.cli.output.HumanDuration;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.Endpoint;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.Probe;
import io.serviceregistry.client.internal.admin.Rules;
import io.serviceregistry.internal.AccessSyntax;
import io.serviceregistry.proto.v1.Rule;
import io.serviceregistry.proto.v1.Verb;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * An instance. Its ownership mark is a metadata entry. Its reported status is not configuration, so it is never compared or changed.
 *
 * @param leaseId the lease of a stored instance, otherwise 0
 */
public record InstanceResource(InstanceSpec spec, long leaseId) implements ManagedResource {

    public static final String MARK_KEY = "registry-apply-set";

    static InstanceResource of(Instance stored) {
        return new InstanceResource(stored.declaredSpec(), stored.leaseId());
    }

    public InstanceResource markedBy(ApplySet set) {
        return new InstanceResource(spec.withMetadata(MARK_KEY, set.name() + markSuffix()), leaseId);
    }

    /** Returns the metadata without the ownership mark. */
    public Map<String, String> ownMetadata() {
        Map<String, String> metadata = new TreeMap<>(spec.metadata());
        metadata.remove(MARK_KEY);
        return metadata;
    }

    @Override
    public ResourceId id() {
        InstanceKey key = spec.key();
        return new ResourceId(ResourceKind.INSTANCE, key.namespace(), key.service() + '/' + key.instanceId());
    }

    @Override
    public Map<String, Object> fields() {
        Map<String, Object> fields = new HashMap<>();
        fields.put("endpoints", String.join(" ", endpoints()));
        fields.put("tags", String.join(" ", new TreeSet<>(spec.tags())));
        fields.put("exclusive-tags", String.join(" ", new TreeSet<>(spec.exclusiveTags())));
        fields.put("zone", spec.zone());
        fields.put("weight", spec.weight());
        ownMetadata().forEach((name, value) -> fields.put("metadata " + name, '"' + value + '"'));
        spec.checks().forEach(check -> fields.put("check " + check.name(), describe(check)));
        return fields;
    }

    /** Returns the endpoints as {@code URI} or {@code NAME=URI}. */
    public List<String> endpoints() {
        return spec.endpoints().stream()
                .map(endpoint -> endpoint.name().isEmpty() ? endpoint.uri() : endpoint.name() + '=' + endpoint.uri())
                .toList();
    }

    @Override
    public Rule requiredPermissions() {
        return Rules.of(
                Set.of(Verb.VERB_DISCOVER, Verb.VERB_REGISTER),
                spec.key().namespace(),
                spec.key().service());
    }

    @Override
    public boolean isOwned() {
        return mark().endsWith(markSuffix());
    }

    @Override
    public String ownerMark() {
        return mark();
    }

    @Override
    public boolean isOwnedBy(ApplySet set) {
        return !mark().isEmpty() && mark().equals(set.name() + markSuffix());
    }

    @Override
    public Optional<String> findExclusion() {
        if (spec.lease().ttl() != null) {
            return Optional.of("it has a TTL, so its client registers it");
        }
        if (spec.key().namespace().startsWith("_consul.")) {
            return Optional.of("it stores a Consul node");
        }
        return spec.metadata().containsKey(KubeBridgeSettings.SOURCE_KEY)
                ? Optional.of("the Kubernetes bridge manages it")
                : Optional.empty();
    }

    @Override
    public Optional<String> findObstacle(@Nullable ManagedResource current) {
        return spec.checks().stream()
                .filter(check -> isRedacted(check)
                        && !(current instanceof InstanceResource stored
                                && findSame(check, stored).isPresent()))
                .findFirst()
                .map(check -> "the check " + check.name() + " is new or changed: replace " + AccessSyntax.REDACTED
                        + " with the values of its headers");
    }

    @Override
    public boolean hasSecrets() {
        return spec.checks().stream()
                .anyMatch(check ->
                        check.probe() != null && !check.probe().headers().isEmpty() && !isRedacted(check));
    }

    /** Returns the spec that replaces a stored instance. It keeps the status, reported check results and redacted header values. */
    InstanceSpec specReplacing(InstanceResource stored) {
        return spec.withStatus(stored.spec.status())
                .withChecks(spec.checks().stream()
                        .map(check -> check.probe() == null || isRedacted(check)
                                ? findSame(check, stored).orElse(check)
                                : check)
                        .toList());
    }

    /**
     * Returns true if an update can turn a stored instance into this one. An update cannot remove a check's probe. A change of the owner
     * needs a new lease, which fences a concurrent deletion by the previous owner.
     */
    boolean canUpdate(InstanceResource stored) {
        return mark().equals(stored.mark())
                && spec.endpoints().equals(stored.spec.endpoints())
                && spec.tags().equals(stored.spec.tags())
                && spec.exclusiveTags().equals(stored.spec.exclusiveTags())
                && spec.zone().equals(stored.spec.zone())
                && spec.checks().stream()
                        .allMatch(check ->
                                check.probe() != null || findSame(check, stored).isPresent());
    }

    /** Returns true if two reads of an instance differ at most in its status and check results. */
    boolean isSameRegistration(InstanceResource other) {
        return leaseId == other.leaseId && mark().equals(other.mark()) && fields().equals(other.fields());
    }

    /** Returns the probed checks that lose their result if this instance replaces a stored one. Cannot compare header values. */
    List<Check> restartedChecks(InstanceResource stored) {
        return spec.checks().stream()
                .filter(check -> check.probe() != null)
                .filter(check -> findSame(check, stored).isEmpty())
                .toList();
    }

    /** Returns the stored check that differs at most in the timing of its probe, with the timing of the given check. */
    private Optional<Check> findSame(Check check, InstanceResource stored) {
        return stored.spec.checks().stream()
                .filter(other -> other.name().equals(check.name()))
                .map(other -> withTiming(other, check.probe()))
                .filter(other -> stored.describe(other).equals(describe(check)))
                .findFirst();
    }

    private static Check withTiming(Check check, @Nullable Probe timing) {
        Probe probe = check.probe();
        if (probe == null || timing == null) {
            return check;
        }
        Probe retimed = probe.withInterval(timing.interval())
                .withTimeout(timing.timeout())
                .withSuccesses(timing.successes())
                .withFailures(timing.failures());
        return new Check(
                check.name(), check.status(), check.output(), retimed, check.removeAfter(), check.sinceMillis());
    }

    private static boolean isRedacted(Check check) {
        return check.probe() != null && check.probe().headers().containsValue(AccessSyntax.REDACTED);
    }

    /** Returns the whole definition of a check, except for header values. */
    private String describe(Check check) {
        String removal =
                check.removeAfter() == null ? "" : ", remove-after " + HumanDuration.formatExactly(check.removeAfter());
        Probe probe = check.probe();
        if (probe == null) {
            return "reported by a client" + removal;
        }
        String target = spec.endpoints().stream()
                .filter(endpoint ->
                        probe.endpoint().isEmpty() || endpoint.name().equals(probe.endpoint()))
                .map(Endpoint::uri)
                .findFirst()
                .orElse("");
        return String.join(" ", probe.kind().name(), probe.method(), probe.path())
                        .strip()
                        .replace("  ", " ")
                + " at " + target
                + ", interval " + HumanDuration.formatExactly(probe.interval())
                + ", timeout " + HumanDuration.formatExactly(probe.timeout())
                + ", successes " + probe.successes()
                + ", failures " + probe.failures()
                + (probe.skipVerify() ? ", skip-verify" : "")
                + (probe.headers().isEmpty()
                        ? ""
                        : ", headers " + probe.headers().keySet())
                + (probe.statuses().isEmpty() ? "" : ", statuses " + new TreeSet<>(probe.statuses()))
                + removal
                + (probe.bodyContains().isEmpty() ? "" : ", body-contains " + probe.bodyContains());
    }

    private String mark() {
        return spec.metadata().getOrDefault(MARK_KEY, "");
    }

    private String markSuffix() {
        return ":%08x".formatted(ApplySet.checksum(id()));
    }
}
