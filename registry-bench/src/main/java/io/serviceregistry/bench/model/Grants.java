package io.serviceregistry.bench.model;

import io.serviceregistry.proto.log.v1.GrantRecord;
import io.serviceregistry.proto.log.v1.Identity;
import io.serviceregistry.proto.log.v1.LoggedCommand;
import io.serviceregistry.proto.log.v1.Outcome;
import io.serviceregistry.proto.log.v1.SetGrant;
import io.serviceregistry.proto.v1.ErrorReason;
import io.serviceregistry.proto.v1.Verb;
import java.util.Optional;

/**
 * Models the authorization of commands, and the commands that change grants. Reads and renewals are authorized outside the log, and are not
 * modeled here.
 */
final class Grants {
    private static final int MAX_GRANTS = 10_000;
    private static final String ALL = "*";

    private final State state;

    Grants(State state) {
        this.state = state;
    }

    /** Returns the reason for denying a command to its caller, or empty if the command is permitted. */
    Optional<ErrorReason> refusal(LoggedCommand command) {
        Identity caller = command.getCaller();
        return switch (command.getCommandCase()) {
            case REGISTER ->
                refusal(
                        caller,
                        Verb.VERB_REGISTER,
                        Scope.of(command.getRegister().getSpec().getKey()));
            case UPDATE ->
                refusal(caller, Verb.VERB_REGISTER, Scope.of(command.getUpdate().getKey()));
            case REPORT_CHECK ->
                command.hasCaller()
                        ? refusal(
                                caller,
                                Verb.VERB_REGISTER,
                                Scope.of(command.getReportCheck().getKey()))
                        : Optional.empty();
            case DEREGISTER ->
                refusal(
                        caller,
                        Verb.VERB_REGISTER,
                        Scope.of(command.getDeregister().getKey()));
            case SET_OVERRIDE ->
                refusal(
                        caller,
                        Verb.VERB_OPERATE,
                        Scope.of(command.getSetOverride().getKey()));
            case CLEAR_OVERRIDE ->
                refusal(
                        caller,
                        Verb.VERB_OPERATE,
                        Scope.of(command.getClearOverride().getKey()));
            case SET_WIDE_OVERRIDE ->
                refusal(
                        caller,
                        Verb.VERB_OPERATE,
                        Scope.of(command.getSetWideOverride().getScope()));
            case CLEAR_WIDE_OVERRIDE ->
                refusal(
                        caller,
                        Verb.VERB_OPERATE,
                        Scope.of(command.getClearWideOverride().getScope()));
            case RELEASE_HOLD ->
                refusal(
                        caller,
                        Verb.VERB_OPERATE,
                        command.getReleaseHold().getNamespace(),
                        command.getReleaseHold().getService());
            case SET_GRANT, REVOKE_GRANT, SET_CLOSED -> {
                boolean aLeaderCloses =
                        !command.hasCaller() && command.getSetClosed().getClosed();
                yield aLeaderCloses ? Optional.empty() : refusal(caller, Verb.VERB_ADMIN, ALL, ALL);
            }
            default -> Optional.empty();
        };
    }

    private Optional<ErrorReason> refusal(Identity caller, Verb verb, Scope scope) {
        return refusal(caller, verb, scope.namespace(), scope.kind() == Scope.Kind.ZONE ? ALL : scope.name());
    }

    private Optional<ErrorReason> refusal(Identity caller, Verb verb, String namespace, String service) {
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
        GrantRecord former = state.grants.get(command.getWho());
        String hash = command.getTokenHash();
        if (former == null && hash.isEmpty() && command.getWho().startsWith("token:")) {
            return Refusals.refused(ErrorReason.ERROR_REASON_GRANT_NOT_FOUND);
        }
        if (former == null && state.grants.size() >= MAX_GRANTS) {
            return Refusals.refused(ErrorReason.ERROR_REASON_TOO_MANY_GRANTS, MAX_GRANTS);
        }
        if (former != null && !hash.isEmpty() && !hash.equals(former.getTokenHash())) {
            return Refusals.refused(ErrorReason.ERROR_REASON_TOKEN_EXISTS);
        }
        GrantRecord.Builder grant = former == null
                ? GrantRecord.newBuilder().setWho(command.getWho()).setTokenHash(hash)
                : former.toBuilder();
        grant.clearRules().addAllRules(command.getRulesList());
        if (command.hasNote()) {
            grant.setNote(command.getNote());
        }
        if (command.hasExpiresAfterMillis()) {
            grant.setExpiresAtMillis(state.end(command.getExpiresAfterMillis()));
        }
        state.grants.put(command.getWho(), grant.build());
        return done(!grant.build().equals(former));
    }

    Outcome revoke(String who) {
        return state.grants.remove(who) == null
                ? Refusals.refused(ErrorReason.ERROR_REASON_GRANT_NOT_FOUND)
                : done(true);
    }

    Outcome setClosed(boolean closed) {
        boolean was = state.access.getClosed();
        state.access = state.access.toBuilder().setClosed(closed).build();
        return done(closed != was);
    }

    void endDue() {
        done(state.grants
                .values()
                .removeIf(grant -> grant.getExpiresAtMillis() != 0 && grant.getExpiresAtMillis() <= state.nowMillis));
    }

    private Outcome done(boolean changed) {
        if (changed) {
            state.access =
                    state.access.toBuilder().setRevision(state.revision + 1).build();
        }
        return Refusals.DONE;
    }
}
