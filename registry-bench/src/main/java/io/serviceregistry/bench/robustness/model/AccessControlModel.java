package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.bench.robustness.model.QuotaModel.Reserve;
import io.serviceregistry.proto.log.v1.GrantRecord;
import io.serviceregistry.proto.log.v1.Identity;
import io.serviceregistry.proto.log.v1.InstanceKey;
import io.serviceregistry.proto.log.v1.KeyOperation;
import io.serviceregistry.proto.log.v1.KeyTransaction;
import io.serviceregistry.proto.log.v1.LoggedCommand;
import io.serviceregistry.proto.log.v1.NameRecord;
import io.serviceregistry.proto.log.v1.Outcome;
import io.serviceregistry.proto.log.v1.SetGrant;
import io.serviceregistry.proto.log.v1.WideScope;
import io.serviceregistry.proto.v1.ErrorReason;
import io.serviceregistry.proto.v1.Verb;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Models the authorization of commands, and the commands that change grants. Reads and renewals are authorized outside the log, and are not
 * modeled here.
 */
record AccessControlModel(ModelState state) {
    static final int INSPECT_LEVEL = 12;

    private static final int MAX_GRANTS = 10_000;
    static final int AUTHORS_LEVEL = 13;

    private static final String ALL = "*";

    /** Returns the reason for denying a command to its caller, or empty if the command is permitted. */
    Optional<ErrorReason> authorize(LoggedCommand command) {
        Identity caller = command.getCaller();
        return switch (command.getCommandCase()) {
            case REGISTER -> authorizeRegister(command.getRegister().getSpec().getKey(), caller);
            case UPDATE -> authorizeRegister(command.getUpdate().getKey(), caller);
            case REPORT_CHECK ->
                command.hasCaller() ? authorizeRegister(command.getReportCheck().getKey(), caller) : Optional.empty();
            case DEREGISTER -> authorizeRegister(command.getDeregister().getKey(), caller);
            case SET_OVERRIDE -> authorizeOverride(command.getSetOverride().getKey(), caller);
            case CLEAR_OVERRIDE -> authorizeOverride(command.getClearOverride().getKey(), caller);
            case SET_WIDE_OVERRIDE ->
                authorizeOverride(command.getSetWideOverride().getScope(), caller);
            case CLEAR_WIDE_OVERRIDE ->
                authorizeOverride(command.getClearWideOverride().getScope(), caller);
            case SET_WEIGHT_OVERRIDE, SHIFT_TRAFFIC -> {
                var scope = command.hasShiftTraffic()
                        ? command.getShiftTraffic().getScope()
                        : command.getSetWeightOverride().getScope();
                yield authorize(caller, Verb.VERB_OPERATE, scope.getNamespace(), scope.getService());
            }
            case SET_QUOTA -> authorize(caller, Verb.VERB_OPERATE, ALL, ALL);
            case EXTEND_HOLD -> {
                var hold = command.getExtendHold();
                yield authorize(caller, Verb.VERB_OPERATE, hold.getNamespace(), hold.getService());
            }
            case RELEASE_HOLD -> {
                var hold = command.getReleaseHold();
                yield authorize(caller, Verb.VERB_OPERATE, hold.getNamespace(), hold.getService());
            }
            case SET_GRANT, REVOKE_GRANT, SET_CLOSED -> {
                boolean enforcedByLeader =
                        !command.hasCaller() && command.getSetClosed().getClosed();
                yield enforcedByLeader ? Optional.empty() : authorize(caller, Verb.VERB_ADMIN, ALL, ALL);
            }
            case SET_REMOTE, REMOVE_REMOTE, RESUME_LOCKS ->
                authorize(caller, Verb.VERB_ADMIN, ALL, ALL)
                        .filter(denial ->
                                state.access.getClosed() || denial == ErrorReason.ERROR_REASON_UNAUTHENTICATED);
            case OPEN_SESSION -> authorizeLock(command.getOpenSession().getName(), caller);
            case CLOSE_SESSION ->
                authorize(caller, Verb.VERB_LOCK, command.getCloseSession().getNamespace(), rule -> true)
                        .or(() -> authorizeSession(command.getCloseSession().getSessionId(), caller));
            case ACQUIRE_LOCK ->
                authorizeLock(command.getAcquireLock().getLock(), caller)
                        .or(() -> authorizeSession(command.getAcquireLock().getSessionId(), caller));
            case RELEASE_LOCK ->
                authorizeLock(command.getReleaseLock().getLock(), caller)
                        .or(() -> authorizeSession(command.getReleaseLock().getSessionId(), caller));
            case KEY_TRANSACTION ->
                command.getKeyTransaction().getOperationsList().stream()
                        .flatMap(operation -> authorizeKey(operation, command.getKeyTransaction(), caller).stream())
                        .findFirst();
            default -> Optional.empty();
        };
    }

    /** Returns the caller that an override records: the user, or else the token, or else the first name. */
    String author(LoggedCommand command) {
        Identity caller = command.getCaller();
        return Stream.concat(Stream.of(caller.getUser(), caller.getToken()), caller.getNamesList().stream())
                .filter(name -> state.level >= AUTHORS_LEVEL && !name.isEmpty())
                .findFirst()
                .orElse("");
    }

    private Optional<ErrorReason> authorizeRegister(InstanceKey key, Identity caller) {
        return authorize(caller, Verb.VERB_REGISTER, key.getNamespace(), key.getService());
    }

    private Optional<ErrorReason> authorizeOverride(InstanceKey key, Identity caller) {
        return authorize(caller, Verb.VERB_OPERATE, key.getNamespace(), key.getService());
    }

    private Optional<ErrorReason> authorizeOverride(WideScope wide, Identity caller) {
        ModelOverrideScope scope = ModelOverrideScope.of(wide);
        return authorize(
                caller,
                Verb.VERB_OPERATE,
                scope.namespace(),
                wide.hasZone() || scope.name().isEmpty() ? ALL : scope.name());
    }

    private Optional<ErrorReason> authorizeLock(NameRecord name, Identity caller) {
        return authorize(caller, Verb.VERB_LOCK, name.getNamespace(), name.getName());
    }

    private Optional<ErrorReason> authorizeSession(long id, Identity caller) {
        return Optional.ofNullable(state.sessions.get(id))
                .flatMap(session -> authorizeLock(session.getSpec().getName(), caller));
    }

    private Optional<ErrorReason> authorizeKey(KeyOperation operation, KeyTransaction transaction, Identity caller) {
        String namespace = transaction.getNamespace();
        String key = operation.getKey();
        boolean written = transaction.getOperationsList().stream()
                .anyMatch(other -> KeyValueModel.OperationType.of(other).isWrite()
                        && other.getKey().equals(key));
        Verb verb = written ? Verb.VERB_KV_WRITE : Verb.VERB_KV_READ;
        return switch (KeyValueModel.OperationType.of(operation)) {
            case CHECK_LOCK -> authorize(caller, Verb.VERB_LOCK, namespace, key);
            case CHECK_PREFIX_UNCHANGED, DELETE_PREFIX ->
                authorize(caller, verb, namespace, pattern -> pattern.endsWith(ALL) && covers(pattern, key));
            case PUT, ACQUIRE, RELEASE ->
                authorize(caller, verb, namespace, key).or(() -> authorizeSession(operation.getArgument(), caller));
            case CHECK_REVISION, CHECK_SESSION, SET, DELETE -> authorize(caller, verb, namespace, key);
        };
    }

    private Optional<ErrorReason> authorize(Identity caller, Verb verb, String namespace, String name) {
        return authorize(caller, verb, namespace, pattern -> covers(pattern, name));
    }

    /** Requires a rule for the verb and namespace whose name pattern satisfies {@code suffices}. */
    private Optional<ErrorReason> authorize(Identity caller, Verb verb, String namespace, Predicate<String> suffices) {
        GrantRecord token = state.grants.get(caller.getToken());
        if (!caller.getToken().isEmpty()
                && (token == null || !token.getTokenHash().equals(caller.getTokenHash()))) {
            return Optional.of(ErrorReason.ERROR_REASON_UNAUTHENTICATED);
        }
        boolean allowed = (!state.access.getClosed() && verb != Verb.VERB_ADMIN)
                || isNamed(caller, "operator:*")
                || state.grants.values().stream()
                        .filter(grant -> isNamed(caller, grant.getWho()))
                        .flatMap(grant -> grant.getRulesList().stream())
                        .anyMatch(rule -> rule.getVerbsList().contains(verb.getNumber())
                                && covers(rule.getNamespace(), namespace)
                                && suffices.test(rule.getService()));
        return allowed ? Optional.empty() : Optional.of(ErrorReason.ERROR_REASON_PERMISSION_DENIED);
    }

    private static boolean isNamed(Identity caller, String who) {
        return who.equals("anonymous")
                || who.equals(caller.getToken())
                || caller.getNamesList().stream().anyMatch(name -> covers(who, name));
    }

    private static boolean covers(String pattern, String name) {
        return pattern.endsWith(ALL)
                ? name.startsWith(pattern.substring(0, pattern.length() - 1))
                : name.equals(pattern);
    }

    Outcome set(SetGrant command) {
        GrantRecord previous = state.grants.get(command.getWho());
        String hash = command.getTokenHash();
        if (previous == null && hash.isEmpty() && command.getWho().startsWith("token:")) {
            return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_GRANT_NOT_FOUND);
        }
        if (previous == null && state.grants.size() >= MAX_GRANTS) {
            return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_TOO_MANY_GRANTS, MAX_GRANTS);
        }
        if (previous != null && !hash.isEmpty() && !hash.equals(previous.getTokenHash())) {
            return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_TOKEN_EXISTS);
        }
        GrantRecord.Builder grant = previous == null
                ? GrantRecord.newBuilder().setWho(command.getWho()).setTokenHash(hash)
                : previous.toBuilder();
        grant.clearRules().addAllRules(command.getRulesList());
        if (command.hasNote()) {
            grant.setNote(command.getNote());
        }
        if (command.hasExpiresAfterMillis()) {
            grant.setExpiresAtMillis(state.expiryAfter(command.getExpiresAfterMillis()));
        }
        long bytes = ModelSizes.grant(grant.build()) - (previous == null ? 0 : ModelSizes.grant(previous));
        Optional<Outcome> overQuota = new QuotaModel(state).check(QuotaModel.CLUSTER, bytes, Reserve.ALL);
        if (overQuota.isPresent()) {
            return overQuota.get();
        }
        state.grants.put(command.getWho(), grant.build());
        return done(!grant.build().equals(previous));
    }

    Outcome revoke(String who) {
        return state.grants.remove(who) == null
                ? ModelOutcomes.rejected(ErrorReason.ERROR_REASON_GRANT_NOT_FOUND)
                : done(true);
    }

    Outcome setClosed(boolean closed) {
        boolean was = state.access.getClosed();
        state.access = state.access.toBuilder().setClosed(closed).build();
        return done(closed != was);
    }

    void removeExpired() {
        done(state.grants.values().removeIf(grant -> state.isDue(grant.getExpiresAtMillis())));
    }

    private Outcome done(boolean changed) {
        if (changed) {
            state.access =
                    state.access.toBuilder().setRevision(state.revision + 1).build();
        }
        return ModelOutcomes.DONE;
    }
}
