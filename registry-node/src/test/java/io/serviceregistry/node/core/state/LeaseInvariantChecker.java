package io.serviceregistry.node.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.EndpointAddresses;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.RemoveCritical;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.lease.ExpireLeases;
import io.serviceregistry.node.core.lease.RenewLeases;
import io.serviceregistry.node.core.lock.CloseSession;
import io.serviceregistry.node.core.lock.LockSession;
import io.serviceregistry.node.core.state.RegistryState.ApplyResult;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks the lease guarantees using only commands and their changes. It independently tracks when each lease was renewed, and the latest
 * lease of each instance.
 */
final class LeaseInvariantChecker {
    private final SortedMap<Long, Long> renewedAt = new TreeMap<>();
    private final SortedMap<InstanceKey, Long> newest = new TreeMap<>();
    private Map<Long, LockSession> sessions = Map.of();

    /** Checks one command, given its result and the state after it. */
    void observe(Command command, ApplyResult applied, StateImage after) {
        if (command instanceof RenewLeases renewal
                && applied.result().outcome() instanceof CommandOutcome.Renewed outcome) {
            for (int i = 0; i < renewal.size(); i++) {
                observe(renewal.leaseId(i), outcome, after.timeMillis());
            }
        }
        observeSessions(command, after);
        ChangeSet changes = applied.changes();
        if (changes != null) {
            changes.changes().forEach(change -> observe(change, command, after));
        }
    }

    /** Asserts that a session ends only if it is closed or deleted, or if a whole TTL has passed since its last renewal. */
    private void observeSessions(Command command, StateImage after) {
        sessions.forEach((id, session) -> {
            if (!after.locks().sessions().containsKey(id) && !ends(command, session)) {
                assertThat(command).isInstanceOf(ExpireLeases.class);
                assertThat(session.spec().ttlMillis())
                        .as("TTL of %s", session)
                        .isPositive()
                        .isLessThanOrEqualTo(after.timeMillis() - renewedAt.getOrDefault(id, Long.MAX_VALUE));
            }
        });
        sessions = after.locks().sessions();
        sessions.keySet().forEach(id -> renewedAt.putIfAbsent(id, after.timeMillis()));
    }

    /** A deletion needs force to end a session that is being renewed. */
    private static boolean ends(Command command, LockSession session) {
        return command instanceof DeleteNamespace delete
                ? delete.namespace().equals(session.spec().name().namespace())
                        && !session.revoked()
                        && (delete.force() || session.spec().ttlMillis() == 0)
                : command instanceof CloseSession close && close.sessionId() == session.id();
    }

    private void observe(long leaseId, CommandOutcome.Renewed outcome, long nowMillis) {
        if (outcome.replaced().contains(leaseId)) {
            assertThat(renewedAt.containsKey(leaseId))
                    .as("%s was granted", leaseId)
                    .isTrue();
            assertThat(newest.containsValue(leaseId))
                    .as("%s is replaced", leaseId)
                    .isFalse();
        } else if (!outcome.unknown().contains(leaseId)) {
            assertThat(newest.containsValue(leaseId) || sessions.containsKey(leaseId))
                    .as("%s is the newest of its instance, or an open session", leaseId)
                    .isTrue();
            renewedAt.put(leaseId, nowMillis);
        }
    }

    private void observe(InstanceChange change, Command command, StateImage after) {
        InstanceView current = change.after();
        InstanceView before = change.before();
        if (command instanceof RegisterInstance register
                && register.spec().key().equals(change.key())
                && current != null
                && change.reason() != ChangeReason.UPDATED) {
            long leaseId = current.instance().leaseId();
            assertThat(renewedAt.containsKey(leaseId))
                    .as("%s was granted before", leaseId)
                    .isFalse();
            assertThat(leaseId).isGreaterThan(newest.getOrDefault(change.key(), 0L));
            newest.put(change.key(), leaseId);
            renewedAt.put(leaseId, after.timeMillis());
        } else if (current != null) {
            assertThat(current.instance().leaseId())
                    .as("lease of %s", change.key())
                    .isEqualTo(newest.get(change.key()));
        }
        switch (change.reason()) {
            case LAPSED -> checkExpiry(before, after);
            case HELD -> {
                if (command instanceof RegisterInstance register
                        && !register.spec().key().service().equals(change.key().service())) {
                    checkDisplaced(register.spec(), Objects.requireNonNull(current), after);
                }
            }
            case EXPIRED -> {
                if (command instanceof RemoveCritical) {
                    checkCritical(before, after);
                } else if (command instanceof RegisterInstance register) {
                    checkEviction(register.spec(), Objects.requireNonNull(before), after);
                } else {
                    checkRemoval(before, after);
                }
            }
            default -> {}
        }
    }

    /** Asserts that a successful registration evicted an expired instance, and that it emptied no other service. */
    private static void checkEviction(InstanceSpec registered, InstanceView evicted, StateImage after) {
        CatalogView view = new CatalogView(after);
        ServiceKey service = evicted.instance().key().service();
        assertThat(after.featureLevel()).isGreaterThanOrEqualTo(FeatureLevel.LIVE_INSTANCES_FIRST);
        assertThat(evicted.instance().expired()).isTrue();
        assertThat(view.find(registered.key()).orElseThrow().instance().registeredRevision())
                .isEqualTo(after.revision());
        if (!service.equals(registered.key().service())) {
            assertThat(evicted.instance().spec().removeAfterMillis()).isNotEqualTo(InstanceSpec.NEVER_REMOVE);
            if (evicted.isOffered()) {
                // The same command ends the retention of the remaining instance if it reuses its address.
                assertThat(view.instancesOf(service))
                        .anyMatch(each -> each.isOffered() || each.instance().modifiedRevision() == after.revision());
            }
        }
    }

    /** Asserts that a registration ended the retention of an instance of another service only at the same address. */
    private static void checkDisplaced(InstanceSpec registered, InstanceView displaced, StateImage after) {
        assertThat(after.featureLevel()).isGreaterThanOrEqualTo(FeatureLevel.REUSED_ENDPOINTS);
        assertThat(EndpointAddresses.of(displaced.instance().spec()))
                .containsAnyElementsOf(EndpointAddresses.of(registered));
        assertThat(displaced.instance().expired()).isTrue();
        assertThat(displaced.preserved()).isFalse();
    }

    /** Asserts that a lease did not expire before max(deadline, min(graceUntil, deadline + TTL)). */
    private void checkExpiry(@Nullable InstanceView before, StateImage after) {
        Instance instance = Objects.requireNonNull(before).instance();
        long ttl = instance.spec().ttlMillis();
        long deadline = renewedAt.getOrDefault(instance.leaseId(), Long.MAX_VALUE - ttl) + ttl;
        assertThat(ttl).isNotEqualTo(InstanceSpec.NO_TTL);
        assertThat(after.timeMillis()).as("lapse of %s", instance.key()).isGreaterThanOrEqualTo(deadline);
        if (after.timeMillis() < after.scalars().graceUntilMillis()) {
            assertThat(after.timeMillis())
                    .as("lapse of %s in grace", instance.key())
                    .isGreaterThanOrEqualTo(deadline + ttl);
        }
        assertThat(after.scalars().startedTerm()).isEqualTo(after.scalars().term());
    }

    /** Asserts that an instance was not removed before its removal delay ended, or during self-preservation. */
    private void checkRemoval(@Nullable InstanceView before, StateImage after) {
        Instance instance = Objects.requireNonNull(before).instance();
        assertThat(instance.spec().removeAfterMillis()).isNotEqualTo(InstanceSpec.NEVER_REMOVE);
        assertThat(after.preserved()).doesNotContainKey(instance.key().service());
        if (instance.expired()) {
            assertThat(after.timeMillis() - instance.expiredAtMillis())
                    .isGreaterThanOrEqualTo(instance.spec().removeAfterMillis());
        } else {
            assertThat(instance.spec().removeAfterMillis()).isZero();
            checkExpiry(before, after);
        }
    }

    /**
     * Asserts that a critical health check did not remove an instance before its removal delay ended, within a new leader's grace period,
     * or during self-preservation.
     */
    private static void checkCritical(@Nullable InstanceView before, StateImage after) {
        Instance instance = Objects.requireNonNull(before).instance();
        assertThat(after.preserved()).doesNotContainKey(instance.key().service());
        assertThat(after.scalars().startedTerm()).isEqualTo(after.scalars().term());
        assertThat(after.timeMillis()).isGreaterThan(after.scalars().graceUntilMillis());
        assertThat(instance.spec().checks()).anySatisfy(check -> {
            assertThat(check.status()).isEqualTo(CheckStatus.CRITICAL);
            assertThat(check.removeAfterMillis())
                    .isPositive()
                    .isLessThanOrEqualTo(after.timeMillis() - check.sinceMillis())
                    .isLessThanOrEqualTo(after.timeMillis() - instance.registeredAtMillis());
        });
    }
}
