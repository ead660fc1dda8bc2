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
 * All that one node keeps about its callers.
 *
 * @param closed true when the node asks for rights whatever its state says: no call gets in before a leader has closed the registry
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
     * Reads the files.
     *
     * @throws StartException when one cannot be used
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

    /** The rights of a state as this node goes by them. */
    public Access inForce(CatalogView view) {
        Access access = view.image().access();
        return closed ? access.asClosed() : access;
    }

    /** Plans its work in the background. Each thread may block for as long as its file or the issuer does. */
    @SuppressWarnings("FutureReturnValueIgnored") // the threads report what fails on them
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
