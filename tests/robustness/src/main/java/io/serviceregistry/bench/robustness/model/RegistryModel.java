package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.bench.robustness.model.ModelCommandResult.LockChanges;
import io.serviceregistry.bench.robustness.model.ModelCommandResult.ResponseInfo;
import io.serviceregistry.proto.log.v1.Entry;
import io.serviceregistry.proto.log.v1.InstanceRecord;
import io.serviceregistry.proto.log.v1.LeaseRecord;
import io.serviceregistry.proto.log.v1.LoggedCommand;
import io.serviceregistry.proto.log.v1.Outcome;
import io.serviceregistry.proto.log.v1.RequestRecord;
import io.serviceregistry.proto.log.v1.SnapshotRecord;
import io.serviceregistry.proto.v1.EffectiveStatus;
import io.serviceregistry.proto.v1.ErrorReason;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceFilter;
import io.serviceregistry.proto.v1.ServiceSummary;
import io.serviceregistry.proto.v1.StatusCount;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The reference model of the registry's state machine, as specified in docs/internals/model.md. Applies log entries, returns their effects, and can
 * be queried between entries.
 *
 * <p>It has the rules of feature level 13 and later. A new cluster reaches such a level before its first write.
 */
public final class RegistryModel {
    private static final long MAX_TIME_STEP_MILLIS = 1_000;
    private static final int KEPT_LEASES_LEVEL = 14;
    private static final int DEREGISTRATION_REASONS_LEVEL = 14;

    final ModelState state = new ModelState();
    private final SelfPreservationModel preservation = new SelfPreservationModel(state);
    private final DeduplicationModel requests = new DeduplicationModel(state);
    private final AccessControlModel grants = new AccessControlModel(state);
    private final ReadModel reads = new ReadModel(state, preservation);

    /** Creates a model in the state before the first log entry. */
    public RegistryModel() {}

    public RegistryModel(List<SnapshotRecord> snapshot) {
        snapshot.forEach(state::load);
    }

    /** Advances the log index and term past a Raft-internal entry, which has no commands. */
    public void skip(long index, long term) {
        state.logIndex = index;
        state.term = term;
    }

    /** Applies a log entry, and returns the effect of each of its commands. */
    public List<ModelCommandResult> apply(long index, long term, Entry entry) {
        skip(index, term);
        state.wallMillis = entry.getWallMillis();
        if (entry.getProposerTerm() == term) {
            long bounded = Math.min(entry.getTimeMillis(), state.nowMillis + MAX_TIME_STEP_MILLIS);
            state.nowMillis = Math.max(state.nowMillis, bounded);
        }
        advanceDedupWindow();
        requests.evictExpired();
        if (new QuotaModel(state).countsExpiries()) {
            preservation.evictOld();
        }
        state.lockDelays.values().removeIf(until -> until <= state.nowMillis);
        List<ModelCommandResult> effects = new ArrayList<>();
        for (LoggedCommand command : entry.getCommandsList()) {
            effects.add(apply(command, new ModelLogPosition(index, effects.size())));
        }
        return effects;
    }

    private void advanceDedupWindow() {
        state.evictedUntilMillis =
                Math.max(state.evictedUntilMillis, state.nowMillis - state.settings.getRequestWindowMillis());
    }

    private ModelCommandResult apply(LoggedCommand command, ModelLogPosition position) {
        Optional<ModelCommandResult> stopped = precheck(command, position);
        if (stopped.isPresent()) {
            return stopped.get();
        }
        ModelChangeCollector changes = new ModelChangeCollector(state, reads);
        Outcome outcome = new ModelCommandDispatcher(state, changes, preservation, reads, grants).perform(command);
        new WeightModel(state, changes, reads).afterCommand();
        new ExclusiveTagModel(state, changes, reads).afterCommand();
        if (!command.hasDeleteNamespace()) {
            changes.touchedServices().forEach(service -> state.namespacesWithHistory.add(service.namespace()));
        }
        advanceDedupWindow();
        state.revision += changes.changedAnything() ? 1 : 0;
        ResponseInfo reported = new ResponseInfo(position, state.revision, state.nowMillis);
        if (command.hasRequest()) {
            requests.remember(command, reported, outcome);
        }
        return new ModelCommandResult(
                command, position, reported, outcome, true, changes.toList(), changes.lockChanges());
    }

    private Optional<ModelCommandResult> precheck(LoggedCommand command, ModelLogPosition position) {
        int required = requiredLevel(command);
        if (required > state.level) {
            return rejected(command, position, ErrorReason.ERROR_REASON_FEATURE_LEVEL_TOO_LOW, required);
        }
        Optional<ErrorReason> denied = grants.authorize(command);
        if (denied.isPresent()) {
            int isRetry = requests.find(command.getRequest()).isPresent() ? 1 : 0;
            return rejected(command, position, denied.get(), isRetry);
        }
        if (command.hasRequest()) {
            Optional<RequestRecord> remembered = requests.find(command.getRequest());
            if (remembered.isPresent()) {
                return requests.isSame(command)
                        ? Optional.of(deduplicated(command, position, remembered.get()))
                        : rejected(command, position, ErrorReason.ERROR_REASON_REQUEST_ID_REUSED, 0);
            }
            requests.evictAcknowledged(command.getRequest());
            if (requests.isTooOld(command.getRequest())) {
                return rejected(command, position, ErrorReason.ERROR_REASON_REQUEST_TOO_OLD, 0);
            }
            long limit = requests.limitFor(command);
            if (requests.isFullFor(command.getRequest(), limit)) {
                return rejected(command, position, ErrorReason.ERROR_REASON_TOO_MANY_REQUESTS_REMEMBERED, limit);
            }
        }
        return command.getNotAfterMillis() != 0 && state.nowMillis > command.getNotAfterMillis()
                ? rejected(command, position, ErrorReason.ERROR_REASON_DEADLINE_PASSED, command.getNotAfterMillis())
                : Optional.empty();
    }

    private static int requiredLevel(LoggedCommand command) {
        if (AccessControlModel.needsRotationLevel(command)) {
            return AccessControlModel.ROTATION_LEVEL;
        }
        if (EtagModel.conditionOf(command) != 0 || command.getReleaseHold().getIfAvailable()) {
            return EtagModel.LEVEL;
        }
        if (command.getSetWideOverride().getVacantMillis() != 0) {
            return OverrideModel.VACANCY_LEVEL;
        }
        if (ExclusiveTagModel.isUsedBy(command.getRegister().getSpec())) {
            return ExclusiveTagModel.LEVEL;
        }
        if (command.getDeregister().getCrashed()
                || !command.getDeregister().getReason().isEmpty()) {
            return DEREGISTRATION_REASONS_LEVEL;
        }
        if (command.getCloseSession().getIfEtag() != 0
                || command.getRevokeGrant().getIfEtag() != 0) {
            return EtagModel.LEVEL;
        }
        if (command.hasDeleteNamespace()) {
            return NamespaceDeletionModel.LEVEL;
        }
        if (command.getRegister().getKeepLease()) {
            return KEPT_LEASES_LEVEL;
        }
        return HealthCheckModel.hasConfinedProbe(command) ? HealthCheckModel.CONFINEMENT_LEVEL : ModelState.FIRST_LEVEL;
    }

    private Optional<ModelCommandResult> rejected(
            LoggedCommand command, ModelLogPosition position, ErrorReason reason, long detail) {
        ResponseInfo reported = new ResponseInfo(position, state.revision, state.nowMillis);
        return Optional.of(new ModelCommandResult(
                command,
                position,
                reported,
                ModelOutcomes.rejected(reason, detail),
                false,
                List.of(),
                LockChanges.NONE));
    }

    private static ModelCommandResult deduplicated(
            LoggedCommand command, ModelLogPosition position, RequestRecord first) {
        var firstPosition = new ModelLogPosition(first.getLogIndex(), first.getCommandIndex());
        ResponseInfo reported = new ResponseInfo(firstPosition, first.getRevision(), first.getAppliedAtMillis());
        return new ModelCommandResult(
                command, position, reported, first.getOutcome(), false, List.of(), LockChanges.NONE);
    }

    /** Returns the index of the last applied entry. */
    public long logIndex() {
        return state.logIndex;
    }

    public long revision() {
        return state.revision;
    }

    public long nowMillis() {
        return state.nowMillis;
    }

    /** Returns the registry time at which the new leader's grace period ends. It delays a lease expiry by at most one TTL. */
    public long graceUntilMillis() {
        return state.graceUntilMillis;
    }

    /** Returns the length of the grace period that leases get after a leader change. */
    public long graceMillis() {
        return state.settings.getGraceMillis();
    }

    public boolean isInSelfPreservation(ModelServiceKey service) {
        return preservation.isActive(service);
    }

    /** Returns an instance as a read would return it, or empty if it does not exist. */
    public Optional<Instance> find(ModelInstanceKey name) {
        return state.find(name)
                .map(reads::withLease)
                .map(instance -> besideLive(instance, instance.getHeld() && hasLive(name.service())));
    }

    /** Returns the instances of a service that match a filter, as a read would return them, ordered by id. */
    public List<Instance> discover(ModelServiceKey service, InstanceFilter filter) {
        boolean anyLive = hasLive(service);
        return state.members(service).values().stream()
                .map(reads::withLease)
                .map(instance -> besideLive(instance, anyLive))
                .filter(instance -> matches(filter, instance))
                .toList();
    }

    /** Returns all instances, without the lease fields that every renewal changes, and before {@link #besideLive} is applied. */
    public List<Instance> all() {
        return state.allInstances().map(reads::withoutLease).toList();
    }

    public int sizeOf(ModelServiceKey service) {
        return state.sizeOf(service);
    }

    /** Returns the summaries of all services in a namespace, ordered by name. */
    public List<ServiceSummary> services(String namespace) {
        return state.services.keySet().stream()
                .filter(service -> service.namespace().equals(namespace))
                .map(this::summary)
                .toList();
    }

    private ServiceSummary summary(ModelServiceKey service) {
        SortedMap<EffectiveStatus, Integer> counts = new TreeMap<>();
        for (InstanceRecord instance : state.members(service).values()) {
            counts.merge(reads.withoutLease(instance).getStatus(), 1, Integer::sum);
        }
        ServiceSummary.Builder summary = ServiceSummary.newBuilder()
                .setNamespace(service.namespace())
                .setService(service.service())
                .setTotal(state.sizeOf(service))
                .setHealthy(discover(service, InstanceFilter.INSTANCE_FILTER_HEALTHY)
                        .size())
                .setHeld(isInSelfPreservation(service))
                .setModifiedRevision(state.modified.getOrDefault(service, 0L));
        counts.forEach((status, count) ->
                summary.addCounts(StatusCount.newBuilder().setStatus(status).setCount(count)));
        return summary.build();
    }

    private boolean hasLive(ModelServiceKey service) {
        return state.members(service).values().stream()
                .anyMatch(instance ->
                        ReadModel.isHealthy(reads.withoutLease(instance).getStatus()));
    }

    /** Returns an instance as reads show it: a held one is not healthy if another instance of its service is UP or WARN. */
    public static Instance besideLive(Instance instance, boolean anyLive) {
        return anyLive && instance.getHeld()
                ? instance.toBuilder().setHealthy(false).build()
                : instance;
    }

    public static boolean matches(InstanceFilter filter, Instance instance) {
        return switch (filter) {
            case INSTANCE_FILTER_UNSPECIFIED, INSTANCE_FILTER_HEALTHY -> instance.getHealthy();
            case INSTANCE_FILTER_ALIVE ->
                instance.getHealthy() || instance.getStatus() != EffectiveStatus.EFFECTIVE_STATUS_LAPSED;
            case INSTANCE_FILTER_ALL -> true;
            case UNRECOGNIZED -> throw new IllegalArgumentException("filter: " + filter + " (expected: a known one)");
        };
    }

    /** Returns all leases, ordered by id. */
    public Collection<LeaseRecord> leases() {
        return state.leases.values();
    }

    /** Returns the earliest registry time at which a lease may expire, given the current grace period. */
    public long expiresAtMillis(LeaseRecord lease) {
        return state.expiresAt(lease);
    }
}
