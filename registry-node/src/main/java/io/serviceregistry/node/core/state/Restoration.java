package io.serviceregistry.node.core.state;

import io.serviceregistry.node.core.access.Access;
import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.command.Position;
import io.serviceregistry.node.core.command.Result;
import io.serviceregistry.node.core.model.Check;
import io.serviceregistry.node.core.model.Instance;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.core.model.Lease;
import io.serviceregistry.node.core.model.ServiceKey;
import io.serviceregistry.node.core.model.StatusOverride;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.pcollections.TreePMap;

/**
 * Converts the state in a backup into the initial state of a new cluster. Deterministic: equal backups give equal states on any machine.
 *
 * <p>The old cluster kept running for an unknown time after the backup, and its clients still hold values from then. So revisions, lease
 * ids and registry time jump to values that the old cluster never reached. As a result, a revision that a client has seen is never reused
 * for a different state. A lease granted after the backup is always unknown, so its client re-registers. A request to the old cluster whose
 * outcome is not stored is rejected as too old, because it may already have taken effect.
 *
 * <p>All registry timestamps shift by the same amount, which preserves durations. Clients have had no cluster to renew with, so each live
 * lease gets a full TTL, and each expired instance gets its full removal delay.
 */
public final class Restoration {
    /** Amount added to the revision and the next lease id on restore: eleven days at 1,000 changes per second. */
    public static final long BUMP = 1_000_000_000;

    /** Amount added to registry time on restore: more than 100 days. */
    public static final long TIME_BUMP_MILLIS = 10_000_000_000L;

    private final StateImage backup;
    private final long nowMillis;

    private Restoration(StateImage backup) {
        this.backup = backup;
        this.nowMillis = later(backup.timeMillis());
    }

    /** Returns the initial state of a cluster that is restored from the given backup. */
    public static StateImage of(StateImage backup) {
        return new Restoration(backup).image();
    }

    private StateImage image() {
        StateImage.Scalars old = backup.scalars();
        StateImage.Scalars scalars = new StateImage.Scalars(
                old.term(),
                old.logIndex(),
                Math.addExact(old.revision(), BUMP),
                nowMillis,
                Math.addExact(old.nextLeaseId(), BUMP),
                later(old.graceUntilMillis()),
                old.begunTerm(),
                nowMillis - 1,
                old.settings(),
                old.featureLevel(),
                // The first leader logs a new bootstrap id, so two restores of one backup grant different lease ids.
                0);
        StateImage image = new StateImage(
                scalars,
                all(backup.services(), this::restored),
                backup.instances(),
                IdMap.from(all(backup.leases(), this::restored)),
                backup.replacedLeases(),
                all(backup.overrides(), this::restored),
                all(backup.lapses(), this::restored),
                all(backup.holds(), hold -> new Hold(hold.service(), later(hold.untilMillis()), hold.enough())),
                all(backup.clients(), this::restored),
                all(backup.requests(), this::restored),
                Agreement.NONE, // the last consistency check was of the old cluster's nodes
                new Access(
                        backup.access().closed(),
                        backup.access().revision(),
                        all(backup.access().grants(), this::restored)),
                backup.history(),
                0);
        return new RegistryState(image).image();
    }

    private Service restored(Service service) {
        return new Service(
                service.key(), all(service.instances(), this::restored), service.lapsed(), service.modifiedRevision());
    }

    private Instance restored(Instance instance) {
        return new Instance(
                instance.spec()
                        .withChecks(instance.spec().checks().stream()
                                .map(this::restored)
                                .toList()),
                instance.leaseId(),
                instance.registeredRevision(),
                instance.modifiedRevision(),
                later(instance.registeredAtMillis()),
                later(instance.modifiedAtMillis()),
                instance.reason(),
                instance.lapses(),
                instance.lapsed() ? nowMillis : Instance.NOT_LAPSED);
    }

    private Check restored(Check check) {
        return check.isPlain() ? check : check.since(later(check.sinceMillis()));
    }

    /** Renews a live lease. An expired lease keeps a deadline in the past, because that is how a renewal detects that it had expired. */
    private Lease restored(Lease lease) {
        if (lease.ttlMillis() == InstanceSpec.NO_TTL) {
            return lease;
        }
        return isLapsed(lease.key())
                ? new Lease(lease.id(), lease.key(), lease.ttlMillis(), later(lease.deadlineMillis()), lease.renewals())
                : lease.renewed(nowMillis);
    }

    private boolean isLapsed(InstanceKey key) {
        ServiceKey service = key.service();
        Service found = backup.services().get(service);
        Instance instance = found == null ? null : found.instances().get(key.instanceId());
        return instance != null && instance.lapsed();
    }

    private StatusOverride restored(StatusOverride override) {
        return override.expiresAtMillis() == StatusOverride.NEVER
                ? override
                : new StatusOverride(
                        override.scope(),
                        override.status(),
                        override.reason(),
                        override.owner(),
                        later(override.expiresAtMillis()));
    }

    private Grant restored(Grant grant) {
        return grant.expiresAtMillis() == Grant.NEVER
                ? grant
                : new Grant(
                        grant.who(), grant.rules(), grant.note(), later(grant.expiresAtMillis()), grant.tokenHash());
    }

    private Lapse restored(Lapse lapse) {
        return new Lapse(
                lapse.leaseId(), lapse.service(), later(lapse.countsUntilMillis()), lapse.removed(), lapse.zone());
    }

    private Client restored(Client client) {
        return new Client(client.id(), client.lowestUnanswered(), later(client.checkAtMillis()));
    }

    private RememberedRequest restored(RememberedRequest request) {
        Position at = request.result().position();
        Position moved = new Position(at.revision(), at.logIndex(), at.commandIndex(), later(at.timeMillis()));
        return new RememberedRequest(
                request.key(),
                request.fingerprint(),
                new Result(moved, request.result().outcome()));
    }

    private static long later(long timeMillis) {
        return Math.addExact(timeMillis, TIME_BUMP_MILLIS);
    }

    private static <K extends Comparable<? super K>, V> TreePMap<K, V> all(Map<K, V> table, UnaryOperator<V> restored) {
        SortedMap<K, V> all = new TreeMap<>();
        table.forEach((key, value) -> all.put(key, restored.apply(value)));
        return TreePMap.fromSortedMap(all);
    }
}
