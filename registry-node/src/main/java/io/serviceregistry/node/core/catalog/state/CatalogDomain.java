package io.serviceregistry.node.core.catalog.state;

import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.WeightOverride;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.command.ClearOverride;
import io.serviceregistry.node.core.catalog.command.CorrectShare;
import io.serviceregistry.node.core.catalog.command.DeregisterInstance;
import io.serviceregistry.node.core.catalog.command.ExtendHold;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.ReleaseHold;
import io.serviceregistry.node.core.catalog.command.RemoveCritical;
import io.serviceregistry.node.core.catalog.command.ReportCheck;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.catalog.command.SetWeightOverride;
import io.serviceregistry.node.core.catalog.command.ShiftTraffic;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.Change;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.kernel.ApplyContext;
import io.serviceregistry.node.core.kernel.CommandHandlers;
import io.serviceregistry.node.core.kernel.Domain;
import io.serviceregistry.node.core.lease.state.LeaseDomain;
import io.serviceregistry.node.core.quota.state.QuotaDomain;
import java.util.List;
import java.util.stream.Stream;
import org.pcollections.TreePMap;

/** The catalog domain: services and their instances, overrides, self-preservation, and the history of instance changes. */
public final class CatalogDomain implements Domain {
    private final ApplyContext context;
    private final QuotaDomain quotas;
    private final InstanceCatalog catalog;
    private final OverrideTable overrides;
    private final SelfPreservation preservation;
    private final ReusedEndpoints endpoints;
    private final ChangeHistoryTable history;
    private final ChangeCollector collector;
    private final InstanceLeaseHandler expiry;
    private final InstanceCommandHandler instanceCommands;
    private final OverrideCommandHandler overrideCommands;
    private final InstanceWeightHandler weights;
    private final ExclusiveTagHandler exclusiveTags;

    /** The feature level before the current command. */
    private int featureLevel;

    /** True while the current command deletes a namespace, whose records would only evict those of others. */
    private boolean unrecorded;

    public CatalogDomain(
            ApplyContext context,
            LeaseDomain leases,
            QuotaDomain quotas,
            TreePMap<ServiceKey, Service> services,
            TreePMap<OverrideScope, StatusOverride> overrides,
            TreePMap<WeightScope, WeightOverride> weightOverrides,
            TreePMap<Long, RecentLeaseExpiry> expiries,
            TreePMap<ServiceKey, SelfPreservationPeriod> preserved,
            TreePMap<Long, ChangeHistoryRecord> history) {
        this.context = context;
        this.quotas = quotas;
        this.featureLevel = context.featureLevel();
        this.catalog = new InstanceCatalog(services, quotas);
        this.overrides = new OverrideTable(overrides, quotas);
        this.preservation = new SelfPreservation(expiries, preserved, catalog.liveness(), quotas, context.timeMillis());
        this.history = new ChangeHistoryTable(history);
        collector = new ChangeCollector(catalog, this.overrides, preservation);
        endpoints = new ReusedEndpoints(catalog, leases.table());
        preserved.keySet().stream()
                .flatMap(key -> Stream.ofNullable(services.get(key)))
                .flatMap(service -> service.instances().values().stream())
                .filter(preservation::retains)
                .forEach(endpoints::onRetained);
        weights = new InstanceWeightHandler(
                context, catalog, new WeightOverrideTable(context, weightOverrides, quotas), collector);
        expiry = new InstanceLeaseHandler(context, catalog, leases, preservation, endpoints, collector, weights);
        instanceCommands =
                new InstanceCommandHandler(context, catalog, leases.table(), collector, expiry, weights, this.history);
        overrideCommands = new OverrideCommandHandler(context, catalog, this.overrides, collector, weights);
        exclusiveTags = new ExclusiveTagHandler(context, catalog, collector);
        leases.registerOwner(InstanceKey.class, expiry);
    }

    @Override
    public void registerHandlers(CommandHandlers handlers) {
        handlers.add(RegisterInstance.class, instanceCommands::register);
        handlers.add(UpdateInstance.class, instanceCommands::update);
        handlers.add(ReportCheck.class, instanceCommands::reportCheck);
        handlers.add(DeregisterInstance.class, instanceCommands::deregister);
        handlers.add(SetOverride.class, overrideCommands::setOverride);
        handlers.add(ClearOverride.class, overrideCommands::clearOverride);
        handlers.add(SetWeightOverride.class, weights::setOverride);
        handlers.add(ShiftTraffic.class, weights::shift);
        handlers.addAlwaysDone(CorrectShare.class, weights::correct);
        handlers.add(ReleaseHold.class, expiry::releaseHold);
        handlers.add(ExtendHold.class, expiry::extendHold);
        handlers.addAlwaysDone(RemoveCritical.class, expiry::removeCritical);
    }

    @Override
    public void onEntry() {
        preservation.age(context.timeMillis());
        if (preservation.preserved().isEmpty()) {
            endpoints.freeIfUnused(context.timeMillis());
        }
        // Old records are otherwise evicted only by the next expiry, which may never come if they keep new instances
        // out.
        if (quotas.countsExpiries()) {
            preservation.evictOld(context.timeMillis(), SelfPreservation.RETENTION_MILLIS);
        }
    }

    @Override
    public void removeExpired() {
        overrideCommands.removeExpired();
        weights.removeExpired();
        preservation.due(context.timeMillis()).forEach(expiry::release);
    }

    @Override
    public void collectChanges(LoggedCommand command, List<Change> changes) {
        if (featureLevel < FeatureLevel.LIVE_INSTANCES_FIRST
                && context.featureLevel() >= FeatureLevel.LIVE_INSTANCES_FIRST) {
            weights.updateAllFallbacks();
        }
        featureLevel = context.featureLevel();
        List<InstanceChange> collected = exclusiveTags.withHandovers(weights.withFallbacks(collector.drain()));
        if (!collected.isEmpty()) {
            changes.addAll(collected);
            if (!unrecorded && context.featureLevel() >= FeatureLevel.ACCESS_CONTROL) {
                List<InstanceChange> recorded = context.featureLevel() >= FeatureLevel.BOUNDED_HISTORY_WRITES
                        ? ChangeHistoryTable.sample(collected)
                        : collected;
                history.append(
                        recorded, context.stamp().revision(), command, context.wallMillis(), context.featureLevel());
            }
        }
        unrecorded = false;
    }

    @Override
    public long digest() {
        return catalog.sum() + overrides.sum() + weights.overrides().sum() + preservation.sum() + history.sum();
    }

    /** Deregisters an instance of a namespace that is being deleted. The history does not record the current command. */
    public void deregister(Instance instance) {
        instanceCommands.deregister(new DeregisterInstance(instance.key(), instance.leaseId()));
        unrecorded = true;
    }

    /** Removes a status override that has no instances. */
    public void discard(OverrideScope scope) {
        overrides.remove(scope);
    }

    /** Removes a weight override that has no instances. */
    public void discard(WeightScope scope) {
        weights.overrides().remove(scope);
    }

    /** Removes the expiry of an instance that no longer exists. */
    public void discard(RecentLeaseExpiry expiry) {
        preservation.recovered(expiry.leaseId());
    }

    /** Removes the oldest history record of a service. */
    public void discard(ChangeHistoryRecord oldest) {
        history.discardOldest(oldest.key().service());
    }

    public TreePMap<ServiceKey, Service> services() {
        return catalog.services();
    }

    public HostIndex hosts() {
        return catalog.hosts();
    }

    /** Returns the number of instances. */
    public int size() {
        return catalog.size();
    }

    public TreePMap<OverrideScope, StatusOverride> overrides() {
        return overrides.map();
    }

    public TreePMap<WeightScope, WeightOverride> weightOverrides() {
        return weights.overrides().map();
    }

    public TreePMap<Long, RecentLeaseExpiry> expiries() {
        return preservation.expiries();
    }

    public TreePMap<ServiceKey, SelfPreservationPeriod> preserved() {
        return preservation.preserved();
    }

    public TreePMap<Long, ChangeHistoryRecord> history() {
        return history.records();
    }
}
