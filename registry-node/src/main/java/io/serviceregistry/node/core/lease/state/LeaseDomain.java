package io.serviceregistry.node.core.lease.state;

import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.kernel.ApplyContext;
import io.serviceregistry.node.core.kernel.CommandHandlers;
import io.serviceregistry.node.core.kernel.Domain;
import io.serviceregistry.node.core.lease.BeginTerm;
import io.serviceregistry.node.core.lease.ExpireLeases;
import io.serviceregistry.node.core.lease.ExpiryPolicy;
import io.serviceregistry.node.core.lease.Lease;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.core.lease.LeaseOwner;
import io.serviceregistry.node.core.lease.RenewLeases;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/** The lease domain: renews, expires and removes leases. Other domains grant them, and handle the effects on their owners. */
public final class LeaseDomain implements Domain {
    private final ApplyContext context;
    private final LeaseTable table;
    private final LongSupplier policyRevision;
    private final Map<Class<? extends LeaseOwner>, LeaseOwnerHandler> owners = new LinkedHashMap<>();
    private long graceUntilMillis;
    private long startedTerm;

    /** Creates the domain. {@code policyRevision} supplies the revision of the last change to the access policy. */
    public LeaseDomain(
            ApplyContext context,
            LeaseTable table,
            LongSupplier policyRevision,
            long graceUntilMillis,
            long startedTerm) {
        this.context = context;
        this.table = table;
        this.policyRevision = policyRevision;
        this.graceUntilMillis = graceUntilMillis;
        this.startedTerm = startedTerm;
    }

    /** Registers the handler for the leases of one type of owner. */
    public void registerOwner(Class<? extends LeaseOwner> type, LeaseOwnerHandler handler) {
        owners.put(type, handler);
    }

    @Override
    public void registerHandlers(CommandHandlers handlers) {
        handlers.add(RenewLeases.class, this::renew);
        handlers.addAlwaysDone(ExpireLeases.class, this::expire);
        handlers.addAlwaysDone(BeginTerm.class, this::beginTerm);
    }

    private CommandOutcome renew(RenewLeases command) {
        if (command.policyBefore() != RenewLeases.ANY_POLICY && policyRevision.getAsLong() >= command.policyBefore()) {
            return CommandOutcome.rejected(RejectionReason.PERMISSION_CHANGED);
        }
        long nowMillis = context.timeMillis();
        List<Long> recovered = new ArrayList<>();
        List<Long> replaced = new ArrayList<>();
        List<Long> unknown = new ArrayList<>();
        for (int i = 0; i < command.size(); i++) {
            Lease lease = table.find(command.leaseId(i));
            if (lease == null || isRevoked(lease)) {
                (table.wasReplaced(command.leaseId(i)) ? replaced : unknown).add(command.leaseId(i));
                continue;
            }
            table.renew(lease, nowMillis);
            // A lease cannot be expired before its deadline, so a timely renewal does not look up the owner.
            if (lease.deadlineMillis() <= nowMillis && handlerOf(lease).isExpired(lease)) {
                handlerOf(lease).onRevived(lease);
                recovered.add(lease.id());
            }
        }
        if (!recovered.isEmpty()) {
            owners.values().forEach(LeaseOwnerHandler::afterRevivals);
        }
        return new CommandOutcome.Renewed(recovered, replaced, unknown);
    }

    private boolean isRevoked(Lease lease) {
        return lease.owner().expiryPolicy() == ExpiryPolicy.FINAL
                && handlerOf(lease).isRevoked(lease);
    }

    private void expire(ExpireLeases command) {
        if (!mayExpire(command.proposerTerm())) {
            return;
        }
        owners.values().forEach(LeaseOwnerHandler::beforeExpiries);
        Map<Long, Lease> removable = new TreeMap<>();
        for (LeaseExpiryCandidate seen : command.leases()) {
            Lease lease = table.find(seen.id());
            if (lease == null || lease.renewals() != seen.renewals()) {
                continue;
            }
            LeaseOwnerHandler handler = handlerOf(lease);
            boolean due = lease.expiresAtMillis(graceUntilMillis) <= context.timeMillis();
            boolean isFinal = lease.owner().expiryPolicy() == ExpiryPolicy.FINAL;
            if (due && !isFinal && !handler.isExpired(lease)) {
                handler.onExpired(lease);
            }
            if (isFinal ? due : handler.isRemovable(lease)) {
                removable.put(lease.id(), lease);
            }
        }
        owners.values().forEach(LeaseOwnerHandler::afterExpiries);
        removable.values().forEach(this::removeUnlessPreserved);
    }

    /** Returns false for a command that a deposed leader proposed, or that precedes the start of this term's grace period. */
    public boolean mayExpire(long proposerTerm) {
        return proposerTerm == context.term() && startedTerm == context.term();
    }

    /** Removes a lease and its owner, unless self-preservation retains them. */
    public void removeUnlessPreserved(Lease lease) {
        LeaseOwnerHandler handler = handlerOf(lease);
        if (lease.owner().expiryPolicy() != ExpiryPolicy.PRESERVABLE || !handler.isPreserved(lease)) {
            handler.onRemoved(lease);
            table.remove(lease.id());
        }
    }

    private void beginTerm(BeginTerm command) {
        if (command.proposerTerm() == context.term()) {
            startedTerm = context.term();
            graceUntilMillis = context.timeMillis() + context.settings().graceMillis();
        }
    }

    private LeaseOwnerHandler handlerOf(Lease lease) {
        return Objects.requireNonNull(owners.get(lease.owner().getClass()), "no handler for the owner of a lease");
    }

    public LeaseTable table() {
        return table;
    }

    /** Returns the end of the current leader's grace period. */
    public long graceUntilMillis() {
        return graceUntilMillis;
    }

    /** Returns the term of the last {@link BeginTerm} command that took effect. */
    public long startedTerm() {
        return startedTerm;
    }

    @Override
    public long digest() {
        return table.sum();
    }
}
