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
import io.serviceregistry.proto.log.v1.RotateToken;
import io.serviceregistry.proto.log.v1.Rule;
import io.serviceregistry.proto.log.v1.SetGrant;
import io.serviceregistry.proto.log.v1.WideScope;
import io.serviceregistry.proto.v1.ErrorReason;
import io.serviceregistry.proto.v1.Verb;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Models the authorization of commands, and the commands that change grants. Reads and renewals are authorized outside the log, and are not
 * modeled here.
 */
record AccessControlModel(ModelState state) {
    private static final int MAX_GRANTS = 10_000;

    private static final int MAX_NAMESPACE_TOKENS = 256;
    private static final int MAX_PREVIOUS_SECRETS = 8;

    /** The feature level of rotation, of the verb BACKUP, and of ADMIN on a namespace. */
    static final int ROTATION_LEVEL = 14;

    private static final Pattern NAMESPACE_TOKEN = Pattern.compile("token:(?!federation-)(.+)\\.[^.]*");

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
            case SET_GRANT -> {
                var set = command.getSetGrant();
                yield authorizeGrant(
                        caller,
                        set.getWho(),
                        set.getRulesList(),
                        true,
                        end(set.getWho(), set.hasExpiresAfterMillis(), set.getExpiresAfterMillis()));
            }
            case ROTATE_TOKEN -> {
                var rotate = command.getRotateToken();
                yield authorizeGrant(
                        caller,
                        rotate.getWho(),
                        onlyRevokes(rotate) ? List.of() : rulesOf(rotate.getWho()),
                        false,
                        onlyRevokes(rotate)
                                ? 0
                                : end(rotate.getWho(), rotate.hasExpiresAfterMillis(), rotate.getExpiresAfterMillis()));
            }
            case REVOKE_GRANT -> authorizeGrant(caller, command.getRevokeGrant().getWho(), List.of(), false, 0);
            case SET_CLOSED -> {
                boolean enforcedByLeader =
                        !command.hasCaller() && command.getSetClosed().getClosed();
                yield enforcedByLeader ? Optional.empty() : authorize(caller, Verb.VERB_ADMIN, ALL, ALL);
            }
            case SET_REMOTE, REMOVE_REMOTE, RESUME_LOCKS ->
                authorize(caller, Verb.VERB_ADMIN, ALL, ALL)
                        .filter(denial ->
                                state.access.getClosed() || denial == ErrorReason.ERROR_REASON_UNAUTHENTICATED);
            case DELETE_NAMESPACE -> {
                boolean enforced = state.access.getClosed()
                        || new NamespaceDeletionModel(
                                        state, command.getDeleteNamespace().getNamespace())
                                .hasGrants();
                yield authorize(caller, Verb.VERB_ADMIN, ALL, ALL)
                        .filter(denial -> enforced || denial == ErrorReason.ERROR_REASON_UNAUTHENTICATED);
            }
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
                .filter(name -> !name.isEmpty())
                .findFirst()
                .orElse("");
    }

    /** Requires ADMIN on everything, or on the namespace in a token's name together with the token's rules, until {@code endMillis}. */
    private Optional<ErrorReason> authorizeGrant(
            Identity caller, String who, List<Rule> rules, boolean creates, long endMillis) {
        Matcher name = NAMESPACE_TOKEN.matcher(who);
        Optional<ErrorReason> denial = authorize(caller, Verb.VERB_ADMIN, ALL, ALL);
        if (!name.matches() || !denial.equals(Optional.of(ErrorReason.ERROR_REASON_PERMISSION_DENIED))) {
            return denial;
        }
        String namespace = name.group(1);
        List<Rule> own = state.grants.values().stream()
                .filter(grant -> !grant.getWho().equals("anonymous") && isNamed(caller, grant.getWho()))
                .filter(grant -> grant.getExpiresAtMillis() == 0 || grant.getExpiresAtMillis() >= endMillis)
                .flatMap(grant -> grant.getRulesList().stream())
                .toList();
        GrantRecord stored = state.grants.get(who);
        long tokens = state.grants.keySet().stream()
                .map(NAMESPACE_TOKEN::matcher)
                .filter(other -> other.matches() && other.group(1).equals(namespace))
                .count();
        boolean allowed = own.stream().anyMatch(held -> holds(held, Verb.VERB_ADMIN_VALUE, namespace, ALL))
                && (stored != null || !creates || tokens < MAX_NAMESPACE_TOKENS)
                && Stream.concat(rules.stream(), rulesOf(who).stream().map(AccessControlModel::withoutDiscover))
                        .allMatch(rule -> rule.getVerbsList().stream()
                                .allMatch(verb -> verb != Verb.VERB_ADMIN_VALUE
                                        && (verb == Verb.VERB_DISCOVER_VALUE
                                                || rule.getNamespace().equals(namespace))
                                        && own.stream().anyMatch(held -> passesOn(held, verb, rule))));
        return allowed ? Optional.empty() : denial;
    }

    private List<Rule> rulesOf(String who) {
        return state.grants.getOrDefault(who, GrantRecord.getDefaultInstance()).getRulesList();
    }

    private static Rule withoutDiscover(Rule rule) {
        return rule.toBuilder()
                .clearVerbs()
                .addAllVerbs(rule.getVerbsList().stream()
                        .filter(verb -> verb != Verb.VERB_DISCOVER_VALUE)
                        .toList())
                .build();
    }

    static boolean onlyRevokes(RotateToken command) {
        return command.getTokenHash().isEmpty() && !command.hasExpiresAfterMillis();
    }

    /** Returns when a grant ends after a command, which is {@link Long#MAX_VALUE} for never. */
    private long end(String who, boolean setsLifetime, long lifetimeMillis) {
        long expiry = setsLifetime
                ? state.expiryAfter(lifetimeMillis)
                : state.grants
                        .getOrDefault(who, GrantRecord.getDefaultInstance())
                        .getExpiresAtMillis();
        return expiry == 0 ? Long.MAX_VALUE : expiry;
    }

    static boolean needsRotationLevel(LoggedCommand command) {
        return command.hasRotateToken()
                || command.hasRecordTokenUses()
                || command.getSetGrant().getRulesList().stream()
                        .anyMatch(rule -> rule.getVerbsList().contains(Verb.VERB_BACKUP_VALUE)
                                || (rule.getVerbsList().contains(Verb.VERB_ADMIN_VALUE)
                                        && !rule.getNamespace().equals(ALL)));
    }

    private static boolean passesOn(Rule held, int verb, Rule rule) {
        boolean reserved = rule.getNamespace().matches("_node|consul-bridge");
        boolean namesNode = verb == Verb.VERB_REGISTER_VALUE
                && !rule.getService().endsWith(ALL)
                && !rule.getNamespace().equals("_node");
        return holds(held, verb, rule.getNamespace(), rule.getService())
                && (!reserved || held.getNamespace().equals(rule.getNamespace()))
                && (!namesNode || List.of(ALL, rule.getService()).contains(held.getService()));
    }

    private static boolean holds(Rule held, int verb, String namespace, String name) {
        return held.getVerbsList().contains(verb)
                && covers(held.getNamespace(), namespace)
                && covers(held.getService(), name);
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
        if (!caller.getToken().isEmpty() && (token == null || !hasSecret(token, caller.getTokenHash()))) {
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

    private static boolean hasSecret(GrantRecord token, String hash) {
        return token.getTokenHash().equals(hash)
                || token.getPreviousSecretsList().stream()
                        .anyMatch(secret -> secret.getTokenHash().equals(hash));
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
                ? GrantRecord.newBuilder()
                        .setWho(command.getWho())
                        .setTokenHash(hash)
                        .setCreatedAtUnixMillis(hash.isEmpty() || state.level < ROTATION_LEVEL ? 0 : state.wallMillis)
                : previous.toBuilder();
        grant.clearRules().addAllRules(command.getRulesList());
        if (command.hasNote()) {
            grant.setNote(command.getNote());
        }
        if (command.hasExpiresAfterMillis()) {
            grant.setExpiresAtMillis(state.expiryAfter(command.getExpiresAfterMillis()));
        }
        return replace(previous, grant);
    }

    Outcome rotate(RotateToken command) {
        GrantRecord stored = state.grants.get(command.getWho());
        if (stored == null || stored.getTokenHash().isEmpty()) {
            return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_GRANT_NOT_FOUND);
        }
        GrantRecord.Builder grant = stored.toBuilder();
        String hash = command.getTokenHash();
        if (!hash.isEmpty() && !hash.equals(stored.getTokenHash())) {
            if (hasSecret(stored, hash)) {
                return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_TOKEN_EXISTS);
            }
            grant.addPreviousSecretsBuilder(0)
                    .setTokenHash(stored.getTokenHash())
                    .setCreatedAtUnixMillis(stored.getCreatedAtUnixMillis())
                    .setLastUsedAtUnixMillis(stored.getLastUsedAtUnixMillis())
                    .setExpiresAtMillis(Long.MAX_VALUE);
            grant.setTokenHash(hash).setCreatedAtUnixMillis(state.wallMillis).clearLastUsedAtUnixMillis();
        }
        if (command.getOverlapMillis() == 0) {
            grant.clearPreviousSecrets();
        }
        grant.getPreviousSecretsBuilderList()
                .forEach(secret -> secret.setExpiresAtMillis(
                        Math.min(secret.getExpiresAtMillis(), state.nowMillis + command.getOverlapMillis())));
        if (grant.getPreviousSecretsCount() > MAX_PREVIOUS_SECRETS) {
            return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_TOO_MANY_GRANTS, MAX_PREVIOUS_SECRETS);
        }
        if (command.hasExpiresAfterMillis()) {
            grant.setExpiresAtMillis(state.expiryAfter(command.getExpiresAfterMillis()));
        }
        return grant.build().equals(stored) ? ModelOutcomes.unchanged(0) : replace(stored, grant);
    }

    Outcome recordUses(List<Identity> uses) {
        for (Identity use : uses) {
            state.grants.computeIfPresent(use.getToken(), (who, stored) -> {
                GrantRecord.Builder grant = stored.toBuilder();
                if (grant.getTokenHash().equals(use.getTokenHash())) {
                    grant.setLastUsedAtUnixMillis(Math.max(grant.getLastUsedAtUnixMillis(), state.wallMillis));
                }
                grant.getPreviousSecretsBuilderList().stream()
                        .filter(secret -> secret.getTokenHash().equals(use.getTokenHash()))
                        .forEach(secret -> secret.setLastUsedAtUnixMillis(
                                Math.max(secret.getLastUsedAtUnixMillis(), state.wallMillis)));
                return grant.build();
            });
        }
        return ModelOutcomes.DONE;
    }

    private Outcome replace(@Nullable GrantRecord previous, GrantRecord.Builder grant) {
        long bytes = ModelSizes.grant(grant.build()) - (previous == null ? 0 : ModelSizes.grant(previous));
        Optional<Outcome> overQuota = new QuotaModel(state).check(QuotaModel.CLUSTER, bytes, Reserve.ALL);
        if (overQuota.isPresent()) {
            return overQuota.get();
        }
        state.grants.put(grant.getWho(), grant.build());
        return done(!grant.build().equals(previous));
    }

    Outcome revoke(String who, long ifEtag) {
        GrantRecord grant = state.grants.get(who);
        if (grant == null) {
            return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_GRANT_NOT_FOUND);
        }
        if (ifEtag != 0 && ifEtag != EtagModel.tagOfGrant(grant)) {
            return EtagModel.STALE;
        }
        state.grants.remove(who);
        return done(true);
    }

    /** Returns what is left of a grant when a namespace is deleted, or null if it is revoked. */
    static @Nullable GrantRecord without(GrantRecord grant, String namespace) {
        Predicate<Rule> owned = rule -> List.of(namespace, NamespaceDeletionModel.NODES_PREFIX + namespace)
                .contains(rule.getNamespace());
        List<Rule> rest = grant.getRulesList().stream().filter(owned.negate()).toList();
        Matcher name = NAMESPACE_TOKEN.matcher(grant.getWho());
        boolean ofTeam = (name.matches() && name.group(1).equals(namespace))
                || (grant.getWho().startsWith("token:")
                        && grant.getRulesList().stream()
                                .anyMatch(owned.and(rule -> rule.getVerbsList().contains(Verb.VERB_ADMIN_VALUE))));
        boolean revoked = ofTeam
                ? rest.stream().allMatch(rule -> rule.getVerbsList().equals(List.of(Verb.VERB_DISCOVER_VALUE)))
                : rest.isEmpty() && grant.getRulesCount() > 0;
        return revoked ? null : grant.toBuilder().clearRules().addAllRules(rest).build();
    }

    void removeNamespace(String namespace) {
        for (GrantRecord grant : List.copyOf(state.grants.values())) {
            done(!grant.equals(state.grants.compute(grant.getWho(), (who, stored) -> without(grant, namespace))));
        }
    }

    Outcome setClosed(boolean closed) {
        boolean was = state.access.getClosed();
        state.access = state.access.toBuilder().setClosed(closed).build();
        return done(closed != was);
    }

    void removeExpired() {
        done(state.grants.values().removeIf(grant -> state.isDue(grant.getExpiresAtMillis())));
        state.grants.replaceAll((who, grant) -> {
            var valid = grant.getPreviousSecretsList().stream()
                    .filter(secret -> !state.isDue(secret.getExpiresAtMillis()))
                    .toList();
            done(valid.size() < grant.getPreviousSecretsCount());
            return grant.toBuilder()
                    .clearPreviousSecrets()
                    .addAllPreviousSecrets(valid)
                    .build();
        });
    }

    private Outcome done(boolean changed) {
        if (changed) {
            state.access =
                    state.access.toBuilder().setRevision(state.revision + 1).build();
        }
        return ModelOutcomes.DONE;
    }
}
