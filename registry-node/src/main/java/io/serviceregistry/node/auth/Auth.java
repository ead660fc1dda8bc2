package io.serviceregistry.node.auth;

import io.serviceregistry.node.config.AuditConfig;
import io.serviceregistry.node.config.AuthConfig;
import io.serviceregistry.node.config.BudgetConfig;
import io.serviceregistry.node.core.access.Access;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The authentication, rate limiting and audit components of a node.
 *
 * @param closed true if the node enforces access control regardless of the replicated setting, so that no request gets through before a
 *     leader has enabled enforcement
 */
public record Auth(
        boolean closed,
        Operators operators,
        Optional<IssuerKeys> issuerKeys,
        Identities identities,
        Budgets budgets,
        MissingRights missingRights,
        AuditLog audit) {
    private static final long FLUSH_EVERY_MILLIS = 500;
    private static final long SWEEP_EVERY_SECONDS = 10;

    /**
     * Creates the components and reads their files.
     *
     * @throws StartException if a file is unusable
     */
    public static Auth of(AuthConfig config, BudgetConfig budget, AuditConfig audit, Clock clock)
            throws StartException {
        Operators operators = new Operators(config.operators());
        Budgets budgets = new Budgets(budget, clock);
        Optional<IssuerKeys> keys = config.jwt().isPresent()
                ? Optional.of(new IssuerKeys(config.jwt().get(), clock))
                : Optional.empty();
        Optional<Jwts> jwts = keys.map(known -> new Jwts(config.jwt().orElseThrow(), known, budgets, clock));
        return new Auth(
                config.closed(),
                operators,
                keys,
                new Identities(operators, jwts, clock),
                budgets,
                new MissingRights(clock),
                new AuditLog(audit, clock));
    }

    /** Returns the access control state of a view, with enforcement turned on if this node's configuration requires it. */
    public Access inForce(CatalogView view) {
        Access access = view.image().access();
        return closed ? access.asClosed() : access;
    }

    /** Schedules the background tasks. Each executor may block on file I/O or on requests to the JWT issuer. */
    @SuppressWarnings("FutureReturnValueIgnored") // the executors report failed tasks
    public void start(
            Duration reloadEvery,
            ScheduledExecutorService files,
            ScheduledExecutorService issuer,
            ScheduledExecutorService auditor) {
        long reloadMillis = reloadEvery.toMillis();
        files.scheduleWithFixedDelay(operators::reload, reloadMillis, reloadMillis, TimeUnit.MILLISECONDS);
        files.scheduleWithFixedDelay(this::sweep, SWEEP_EVERY_SECONDS, SWEEP_EVERY_SECONDS, TimeUnit.SECONDS);
        issuerKeys.ifPresent(keys -> issuer.scheduleWithFixedDelay(keys::reload, 0, 1, TimeUnit.SECONDS));
        auditor.scheduleWithFixedDelay(audit::flush, FLUSH_EVERY_MILLIS, FLUSH_EVERY_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void sweep() {
        budgets.sweep();
        identities.sweep();
    }
}
