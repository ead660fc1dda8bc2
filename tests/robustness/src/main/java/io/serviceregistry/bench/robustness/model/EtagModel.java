package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.proto.log.v1.GrantRecord;
import io.serviceregistry.proto.log.v1.LockClaimRecord;
import io.serviceregistry.proto.log.v1.LoggedCommand;
import io.serviceregistry.proto.log.v1.Outcome;
import io.serviceregistry.proto.log.v1.Rule;
import io.serviceregistry.proto.log.v1.ServiceKey;
import io.serviceregistry.proto.log.v1.WeightOverrideRecord;
import io.serviceregistry.proto.log.v1.WeightScopeRecord;
import io.serviceregistry.proto.v1.ErrorReason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Models the entity tags on which the changes of overrides, the closing of sessions and revocations can be conditional. */
record EtagModel(ModelState state) {
    static final int LEVEL = 14;

    /** The outcome if an override, a session or a grant has another tag. */
    static final Outcome STALE = ModelOutcomes.rejected(ErrorReason.ERROR_REASON_CONDITION_FAILED, -1);

    private static final long ABSENT = 1;
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    /** Returns the tag that a command expects of an override, or 0 if it has no such condition. */
    static long conditionOf(LoggedCommand command) {
        return command.getSetOverride().getIfEtag()
                | command.getSetWideOverride().getIfEtag()
                | command.getClearOverride().getIfEtag()
                | command.getClearWideOverride().getIfEtag()
                | command.getSetWeightOverride().getIfEtag()
                | command.getShiftTraffic().getIfEtag();
    }

    boolean rejects(LoggedCommand command) {
        return conditionOf(command) != 0 && conditionOf(command) != storedTag(command);
    }

    long tagOfSession(long id) {
        List<LockClaimRecord> claims =
                state.claims().filter(claim -> claim.getSessionId() == id).toList();
        List<Long> words = new ArrayList<>(List.of((long) claims.size()));
        for (LockClaimRecord claim : claims) {
            words.addAll(wordsOf(claim.getLock().getName()));
            words.add(claim.getToken());
        }
        state.keys.forEach((key, row) -> {
            if (row.getSessionId() == id) {
                words.addAll(wordsOf(key.name()));
            }
        });
        return hash(words);
    }

    static long tagOfGrant(GrantRecord grant) {
        List<Long> words = new ArrayList<>(List.of((long) grant.getRulesCount()));
        for (Rule rule : grant.getRulesList()) {
            words.add((long) rule.getVerbsCount());
            rule.getVerbsList().forEach(verb -> words.add(verb.longValue()));
            words.addAll(wordsOf(rule.getNamespace(), rule.getService()));
        }
        words.addAll(wordsOf(grant.getNote()));
        words.addAll(List.of(grant.getExpiresAtMillis(), grant.getCreatedAtUnixMillis()));
        return hash(words);
    }

    private long storedTag(LoggedCommand command) {
        return switch (command.getCommandCase()) {
            case SET_OVERRIDE ->
                tagOf(ModelOverrideScope.of(command.getSetOverride().getKey()));
            case SET_WIDE_OVERRIDE ->
                tagOf(ModelOverrideScope.of(command.getSetWideOverride().getScope()));
            case CLEAR_OVERRIDE ->
                tagOf(ModelOverrideScope.of(command.getClearOverride().getKey()));
            case CLEAR_WIDE_OVERRIDE ->
                tagOf(ModelOverrideScope.of(command.getClearWideOverride().getScope()));
            case SET_WEIGHT_OVERRIDE -> tagOf(command.getSetWeightOverride().getScope());
            default -> tagOf(command.getShiftTraffic().getScope());
        };
    }

    private long tagOf(ModelOverrideScope scope) {
        ModelStatusOverride stored = state.overrides.get(scope);
        if (stored == null) {
            return ABSENT;
        }
        List<Long> words = wordsOf(stored.reason(), stored.owner(), stored.setBy());
        words.addAll(List.of(
                (long) stored.status().getNumber(),
                stored.vacantMillis(),
                stored.vacantMillis() == 0 ? stored.expiresAtMillis() : 0));
        stored.exceptions().stream()
                .sorted(Comparator.comparing(ServiceKey::getNamespace).thenComparing(ServiceKey::getService))
                .forEach(key -> words.addAll(wordsOf(key.getNamespace(), key.getService())));
        return hash(words);
    }

    private long tagOf(WeightScopeRecord scope) {
        WeightOverrideRecord stored = state.weights.get(scope);
        if (stored == null) {
            return ABSENT;
        }
        List<Long> words = wordsOf(stored.getReason(), stored.getOwner(), stored.getSetBy());
        words.addAll(
                stored.hasShare()
                        ? List.of(1L, (long) stored.getShare().getBasisPoints())
                        : List.of(0L, (long) stored.getWeight()));
        words.add(stored.getExpiresAtMillis());
        return hash(words);
    }

    /** Returns the length of each text, followed by its UTF-16 code units in groups of four. */
    private static List<Long> wordsOf(String... texts) {
        List<Long> words = new ArrayList<>();
        for (String text : texts) {
            words.add((long) text.length());
            for (int i = 0; i < text.length(); i += 4) {
                words.add(text.chars().skip(i).limit(4).asLongStream().reduce(0, (word, unit) -> word << 16 | unit));
            }
        }
        return words;
    }

    private static long hash(List<Long> words) {
        long hash = mix(GOLDEN_RATIO);
        for (long word : words) {
            hash = mix(hash * GOLDEN_RATIO + word);
        }
        return hash >>> 1 | 2;
    }

    /** The finalizer of SplitMix64. */
    private static long mix(long value) {
        long first = (value ^ value >>> 30) * 0xBF58476D1CE4E5B9L;
        long second = (first ^ first >>> 27) * 0x94D049BB133111EBL;
        return second ^ second >>> 31;
    }
}
