package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.proto.log.v1.LoggedCommand;
import io.serviceregistry.proto.log.v1.Outcome;
import io.serviceregistry.proto.v1.ErrorReason;
import java.util.Set;

/**
 * Dispatches one command to the model of its domain, after it has passed authorization and deduplication. Follows
 * the command table in docs/internals/model.md.
 */
record ModelCommandDispatcher(
        ModelState state,
        ModelChangeCollector changes,
        SelfPreservationModel preservation,
        ReadModel reads,
        AccessControlModel grants) {
    Outcome perform(LoggedCommand command) {
        FederationModel federation = new FederationModel(state);
        if (federation.isMisdirected(command)) {
            return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_WRONG_CLUSTER);
        }
        HealthCheckModel checks = new HealthCheckModel(state);
        LeaseModel leases = new LeaseModel(state, changes, preservation, checks);
        WeightModel weights = new WeightModel(state, changes, reads);
        RegistrationModel registrations = new RegistrationModel(state, changes, preservation, leases, checks, weights);
        OverrideModel overrides = new OverrideModel(state, changes, reads, weights);
        LockModel locks = new LockModel(state, changes);
        RecoveryModel recovery = new RecoveryModel(state, locks);
        String client = command.getRequest().getClientId();
        if (new EtagModel(state).rejects(command)) {
            return EtagModel.STALE;
        }
        return switch (command.getCommandCase()) {
            case REGISTER -> registrations.register(command.getRegister());
            case RENEW -> leases.renew(command.getRenew());
            case UPDATE -> registrations.update(command.getUpdate());
            case DEREGISTER ->
                registrations.deregister(
                        command.getDeregister().getKey(),
                        command.getDeregister().getLeaseId());
            case EXPIRE -> leases.expire(command.getExpire());
            case OPEN_SESSION ->
                locks.open(
                        command.getOpenSession(),
                        client,
                        grants.author(command),
                        command.getCaller().getAddress());
            case CLOSE_SESSION -> locks.close(command.getCloseSession(), client);
            case ACQUIRE_LOCK -> locks.acquire(command.getAcquireLock());
            case RELEASE_LOCK -> locks.release(command.getReleaseLock(), client);
            case KEY_TRANSACTION -> new KeyValueModel(state).transact(command.getKeyTransaction());
            case SET_KEY_VALUE_LIMITS -> {
                state.limits = command.getSetKeyValueLimits();
                yield ModelOutcomes.DONE;
            }
            case SET_REMOTE -> federation.set(command.getSetRemote());
            case REMOVE_REMOTE ->
                recovery.removeRemote(command.getRemoveRemote().getName());
            case RESUME_LOCKS -> recovery.resume(command.getResumeLocks());
            case CONFIRM_HOMES -> recovery.confirm(command.getConfirmHomes());
            case BEGIN_TERM -> {
                if (command.getBeginTerm().getProposerTerm() == state.term) {
                    state.startedTerm = state.term;
                    state.graceUntilMillis = state.nowMillis + state.settings.getGraceMillis();
                }
                yield ModelOutcomes.DONE;
            }
            case ADOPT_SETTINGS -> {
                state.settings = command.getAdoptSettings().getSettings();
                yield ModelOutcomes.DONE;
            }
            case SET_OVERRIDE -> {
                var set = command.getSetOverride();
                yield overrides.set(
                        new ModelStatusOverride(
                                ModelOverrideScope.of(set.getKey()),
                                set.getStatus(),
                                set.getReason(),
                                set.getOwner(),
                                grants.author(command),
                                state.expiryAfter(set.getExpiresAfterMillis()),
                                Set.of(),
                                0),
                        set.getIfAvailable());
            }
            case SET_WIDE_OVERRIDE -> {
                var set = command.getSetWideOverride();
                yield overrides.set(
                        new ModelStatusOverride(
                                ModelOverrideScope.of(set.getScope()),
                                set.getStatus(),
                                set.getReason(),
                                set.getOwner(),
                                grants.author(command),
                                state.expiryAfter(set.getExpiresAfterMillis()),
                                Set.copyOf(set.getExceptServicesList()),
                                set.getVacantMillis()),
                        set.getIfAvailable());
            }
            case CLEAR_OVERRIDE ->
                overrides.clear(ModelOverrideScope.of(command.getClearOverride().getKey()));
            case CLEAR_WIDE_OVERRIDE ->
                overrides.clear(
                        ModelOverrideScope.of(command.getClearWideOverride().getScope()));
            case SET_WEIGHT_OVERRIDE -> weights.set(command.getSetWeightOverride(), grants.author(command));
            case SHIFT_TRAFFIC -> weights.shift(command.getShiftTraffic(), grants.author(command));
            case CORRECT_SHARE -> weights.correct(command.getCorrectShare());
            case SET_QUOTA -> new QuotaModel(state).set(command.getSetQuota());
            case DELETE_NAMESPACE ->
                new NamespaceDeletionModel(state, command.getDeleteNamespace().getNamespace())
                        .delete(command.getDeleteNamespace().getForce(), registrations, locks, grants);
            case SET_DATA_LIMIT -> new QuotaModel(state).set(command.getSetDataLimit());
            case EXTEND_HOLD -> preservation.extend(command.getExtendHold());
            case RELEASE_HOLD -> {
                var release = command.getReleaseHold();
                var service = new ModelServiceKey(release.getNamespace(), release.getService());
                yield release.getIfAvailable() && weights.hasOnlyRetained(service)
                        ? ModelOutcomes.rejected(ErrorReason.ERROR_REASON_LAST_HEALTHY_INSTANCE, 1)
                        : leases.release(service);
            }
            case END_DUE -> {
                if (command.getEndDue().getProposerTerm() == state.term) {
                    overrides.removeExpired();
                    weights.removeExpired();
                    preservation.due().forEach(leases::release);
                    grants.removeExpired();
                    recovery.endWaitIfDue();
                }
                yield ModelOutcomes.DONE;
            }
            case RAISE_FEATURE_LEVEL -> {
                if (command.getRaiseFeatureLevel().getProposerTerm() == state.term) {
                    state.level =
                            Math.max(state.level, command.getRaiseFeatureLevel().getLevel());
                }
                yield ModelOutcomes.DONE;
            }
            case FOUND_CLUSTER -> {
                if (state.bootstrapId == 0) {
                    state.bootstrapId = Math.max(
                            state.nextLeaseId, command.getFoundCluster().getFoundingId());
                    state.nextLeaseId = state.bootstrapId;
                    recovery.onBootstrap();
                }
                yield ModelOutcomes.DONE;
            }
            case SET_GRANT -> grants.set(command.getSetGrant());
            case ROTATE_TOKEN -> grants.rotate(command.getRotateToken());
            case RECORD_TOKEN_USES ->
                grants.recordUses(command.getRecordTokenUses().getUsesList());
            case REVOKE_GRANT ->
                grants.revoke(
                        command.getRevokeGrant().getWho(),
                        command.getRevokeGrant().getIfEtag());
            case SET_CLOSED -> grants.setClosed(command.getSetClosed().getClosed());
            case REPORT_CHECK -> registrations.report(command.getReportCheck());
            case REMOVE_CRITICAL -> leases.removeCritical(command.getRemoveCritical());
            case BARRIER, COMPARE_STATES, SET_REPLICA_WAIT -> ModelOutcomes.DONE;
            case COMMAND_NOT_SET ->
                throw new IllegalArgumentException("the model does not support the command: " + command);
        };
    }
}
