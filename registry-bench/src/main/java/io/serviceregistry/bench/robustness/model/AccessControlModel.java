package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.proto.log.v1.GrantRecord;
import io.serviceregistry.proto.log.v1.Identity;
import io.serviceregistry.proto.log.v1.InstanceKey;
import io.serviceregistry.proto.log.v1.LoggedCommand;
import io.serviceregistry.proto.log.v1.Outcome;
import io.serviceregistry.proto.log.v1.SetGrant;
import io.serviceregistry.proto.log.v1.WideScope;
import io.serviceregistry.proto.v1.ErrorReason;
import io.serviceregistry.proto.v1.Verb;
import java.util.Optional;

/**
 * Models the authorization of commands, and the commands that change grants. Reads and renewals are authorized outside the log, and are not
 * modeled here.
 */
record AccessControlModel(ModelState state) {
    private static final int MAX_GRANTS = 10_000;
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
            case RELEASE_HOLD -> {
                var hold = command.getReleaseHold();
                yield authorize(caller, Verb.VERB_OPERATE, hold.getNamespace(), hold.getService());
            }
            case SET_GRANT, REVOKE_GRANT, SET_CLOSED -> {
                boolean enforcedByLeader =
                        !command.hasCaller() && command.getSetClosed().getClosed();
                yield enforcedByLeader ? Optional.empty() : authorize(caller, Verb.VERB_ADMIN, ALL, ALL);
            }
            default -> Optional.empty();
        };
    }

    private Optional<ErrorReason> authorizeRegister(InstanceKey key, Identity caller) {
        return authorize(caller, Verb.VERB_REGISTER, key.getNamespace(), key.getService());
    }

    private Optional<ErrorReason> authorizeOverride(InstanceKey key, Identity caller) {
        return authorize(caller, Verb.VERB_OPERATE, key.getNamespace(), key.getService());
    }

    private Optional<ErrorReason> authorizeOverride(WideScope wide, Identity caller) {
        ModelOverrideScope scope = ModelOverrideScope.of(wide);
        return authorize(caller, Verb.VERB_OPERATE, scope.namespace(), wide.hasService() ? scope.name() : ALL);
    }

    private Optional<ErrorReason> authorize(Identity caller, Verb verb, String namespace, String service) {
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
                                && covers(rule.getService(), service));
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
