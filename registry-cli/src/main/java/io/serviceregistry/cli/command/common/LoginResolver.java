package io.serviceregistry.cli.command.common;

import io.serviceregistry.cli.login.Login;
import io.serviceregistry.cli.login.LoginFile;
import io.serviceregistry.cli.login.LoginRenewer;
import io.serviceregistry.cli.login.LoginTarget;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.text.SecretRedactor;
import io.serviceregistry.client.ClientTls;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.SignOnSettings;
import io.serviceregistry.internal.ShellQuoting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Finds the login that belongs to a command's cluster, and renews it until the command ends. Thread-safe. */
public final class LoginResolver {
    /** A login and its file. */
    public record StoredLogin(LoginFile file, Login login) {}

    private final CliInvocationContext session;
    // cached, because a command may create several clients
    private final Map<List<String>, Optional<LoginRenewer>> renewers = new HashMap<>();

    LoginResolver(CliInvocationContext session) {
        this.session = session;
    }

    public Path directory() {
        return session.stateDirectory().resolve("logins");
    }

    boolean isEmpty() {
        return LoginFile.list(directory()).isEmpty();
    }

    /** Returns the logins that were made to any of these addresses, the newest first. */
    public List<StoredLogin> at(List<String> addresses) {
        List<StoredLogin> found = new ArrayList<>();
        for (LoginFile file : LoginFile.list(directory())) {
            try {
                file.read()
                        .filter(login -> login.target().hasAnyOf(addresses))
                        .ifPresent(login -> found.add(new StoredLogin(file, login)));
            } catch (IOException e) {
                warn("ignoring the login in " + file.path() + " (" + e.getMessage() + "); delete the file");
            }
        }
        found.sort(Comparator.comparing((StoredLogin each) -> each.login().signedInAt())
                .reversed());
        return found;
    }

    /**
     * Returns the source of a valid token for these nodes, or empty if the user has not logged in to their cluster. If there may be a
     * login, first requests the cluster's ids from a node, without credentials.
     *
     * @throws CliException if the login has expired
     */
    synchronized Optional<Supplier<String>> findToken(List<String> addresses, @Nullable ClientTls tls) {
        return renewers.computeIfAbsent(addresses, key -> select(addresses, tls).map(this::startRenewing))
                .map(renewer -> renewer::token);
    }

    synchronized void stopRenewing() {
        renewers.values().forEach(renewer -> renewer.ifPresent(LoginRenewer::stop));
        renewers.clear();
    }

    private Optional<StoredLogin> select(List<String> addresses, @Nullable ClientTls tls) {
        List<StoredLogin> nearby = at(addresses);
        if (nearby.isEmpty()) {
            return Optional.empty();
        }
        List<StoredLogin> candidates = nearby.stream()
                .filter(each -> each.login().target().hasAllOf(addresses)
                        && each.login().target().trust().equals(LoginTarget.trustOf(tls)))
                .toList();
        if (candidates.isEmpty()) {
            LoginTarget target = nearby.get(0).login().target();
            warn("not using your login to " + target.clusterId() + ", which is for --address "
                    + String.join(",", target.addresses())
                    + (target.trust().isEmpty() ? " without --ca" : " --ca " + target.trust()));
            return Optional.empty();
        }
        SignOnSettings cluster = identify(addresses, tls);
        Optional<StoredLogin> match = candidates.stream()
                .filter(each -> each.login().target().isCluster(cluster.header().clusterId(), cluster.foundingId()))
                .findFirst();
        if (match.isEmpty()) {
            warn("not using your login to " + candidates.get(0).login().target().clusterId()
                    + ", because another cluster responds at that address; '" + session.suggestForSameCluster("logout")
                    + "' deletes it");
        }
        return match;
    }

    private SignOnSettings identify(List<String> addresses, @Nullable ClientTls tls) {
        try (RegistryClient anonymous = session.connect(addresses, new CliCredentials(tls, null, null))) {
            try {
                return anonymous.describeSignOn();
            } catch (RegistryException e) {
                if (e.reason() != ErrorReason.FEATURE_LEVEL_TOO_LOW) {
                    throw e;
                }
                return new SignOnSettings(anonymous.whoAmI().header(), 0, null); // a node that is not upgraded yet
            }
        }
    }

    private LoginRenewer startRenewing(StoredLogin stored) {
        LoginRenewer renewer = new LoginRenewer(
                stored.file(),
                stored.login(),
                session.clock(),
                session.options().timeout());
        String subject = "your login to " + stored.login().target().clusterId();
        Optional<String> problem;
        try {
            problem = renewer.renewIfDue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            problem = Optional.of("interrupted");
        }
        if (problem.isPresent() && renewer.isExpired()) {
            throw renewer.isRenewable()
                    ? new CliException(
                            CliExitCode.UNAVAILABLE,
                            "LOGIN_NOT_RENEWED",
                            "cannot renew " + subject + ": " + problem.get())
                    : new CliException(
                            CliExitCode.REFUSED,
                            "LOGIN_EXPIRED",
                            subject + " has expired: " + problem.get() + "; run '" + loginCommand(stored.login())
                                    + "'");
        }
        Optional<String> known = problem;
        known.ifPresent(reason -> warnNotRenewed(subject, reason));
        Thread thread =
                new Thread(() -> renewer.keepRenewing(known, reason -> warnNotRenewed(subject, reason)), "renew-login");
        thread.setDaemon(true);
        thread.start();
        return renewer;
    }

    private String loginCommand(Login login) {
        Path ca = login.providerCa();
        return session.suggestForSameCluster(
                ca == null ? "login" : "login --provider-ca " + ShellQuoting.quoteForDisplay(ca.toString()));
    }

    private void warnNotRenewed(String subject, String reason) {
        warn(subject + " will expire, because it cannot be renewed: " + reason);
    }

    private void warn(String message) {
        session.noticeUnlessJson("registryctl: " + TerminalEscaper.escape(SecretRedactor.message(message)));
    }
}
