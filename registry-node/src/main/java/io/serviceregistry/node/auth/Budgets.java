package io.serviceregistry.node.auth;

import io.serviceregistry.node.config.BudgetConfig;
import io.serviceregistry.node.time.Clock;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * How many calls a second each caller may make; a second's calls may come at once. Each kind has a budget of its own, so that reads and
 * writes never cost their caller a renewal. Thread-safe, never blocks.
 *
 * <p>An account is one number, the time until which its calls are paid for: the generic cell rate algorithm of ITU-T I.371.
 */
public final class Budgets {
    /** Of a kind. Whoever comes beyond is not counted until others are swept: a shared account would let a crowd shut newcomers out. */
    static final int MAX_ACCOUNTS = 100_000;

    /** Of one address: a tenth of a processor with ES256. */
    static final int SIGNATURES_A_SECOND = 100;

    private static final long SECOND_NANOS = 1_000_000_000;

    /** What is counted apart. */
    public enum Kind {
        READS,
        WRITES,
        RENEWALS,
        WATCHES,
        SIGNATURES
    }

    private final BudgetConfig config;
    private final Clock clock;
    private final Map<Kind, Map<String, AtomicLong>> paidUntilNanos = new EnumMap<>(Kind.class);

    Budgets(BudgetConfig config, Clock clock) {
        this.config = config;
        this.clock = clock;
        for (Kind kind : Kind.values()) {
            paidUntilNanos.put(kind, new ConcurrentHashMap<>());
        }
    }

    /**
     * Counts a call.
     *
     * @throws OverBudgetException when it is one too many; it costs nothing then
     */
    public void spend(Kind kind, String caller) {
        int limit = limit(kind);
        Map<String, AtomicLong> accounts = Objects.requireNonNull(paidUntilNanos.get(kind));
        if (limit == 0 || (accounts.size() >= MAX_ACCOUNTS && !accounts.containsKey(caller))) {
            return;
        }
        AtomicLong account = accounts.computeIfAbsent(caller, first -> new AtomicLong(clock.monotonicNanos()));
        while (true) {
            long paid = account.get();
            long nowNanos = clock.monotonicNanos(); // afterwards: a thread that was held up must not see a debt
            long debt = Math.max(0, paid - nowNanos) + SECOND_NANOS / limit;
            if (debt > SECOND_NANOS) {
                throw new OverBudgetException(caller, kind, limit);
            }
            if (account.compareAndSet(paid, nowNanos + debt)) {
                return;
            }
        }
    }

    /** Forgets those who owe nothing. */
    void sweep() {
        long nowNanos = clock.monotonicNanos();
        paidUntilNanos.values().forEach(accounts -> accounts.values().removeIf(paid -> paid.get() - nowNanos < 0));
    }

    private int limit(Kind kind) {
        return switch (kind) {
            case READS -> config.reads();
            case WRITES -> config.writes();
            case RENEWALS -> config.renewals();
            case WATCHES -> config.watches();
            case SIGNATURES -> SIGNATURES_A_SECOND;
        };
    }
}
