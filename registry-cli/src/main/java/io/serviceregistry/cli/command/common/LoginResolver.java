package io.serviceregistry.cli.command.common;

import io.serviceregistry.cli.command.common.CliCredentials.LoginToken;
import io.serviceregistry.cli.login.Login;
import io.serviceregistry.cli.login.LoginFile;
import io.serviceregistry.cli.login.LoginRenewer;
import io.serviceregistry.cli.login.LoginTarget;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.text.SecretRedactor;
import io.serviceregistry.client.ClientTls;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.internal.ShellQuoting;
import io.serviceregistry.proto.v1.AccessServiceGrpc;
import io.serviceregistry.proto.v1.DescribeSignOnResponse;
import io.serviceregistry.proto.v1.ResponseHeader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the login that belongs to a command's cluster, and renews it until the command ends. A wrong choice discloses no token, because the
 * client verifies the cluster on every connection. Thread-safe.
 */
public final class LoginResolver {
    /** A login and its file. */
    public record StoredLogin(LoginFile file, Login login) {}

    /**
     * The logins that a command may use, the newest first.
     *
     * @param confirmed true if a node has identified their cluster. Otherwise no node has responded, and they may be for several clusters
     */
    public record Selection(List<StoredLogin> logins, boolean confirmed) {
        private static final Selection NONE = new Selection(List.of(), false);
    }

    private final CliInvocationContext session;
    // cached, because a command may create several clients
    private final Map<List<String>, Optional<LoginToken>> tokens = new HashMap<>();
    private final List<LoginRenewer> renewers = new ArrayList<>();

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
    private List<StoredLogin> at(List<String> addresses) {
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
     * Returns the token for these nodes, or empty if the user has not logged in to their cluster.
     *
     * @throws CliException if a node has responded, and the login to its cluster has expired
     */
    synchronized Optional<LoginToken> findToken(List<String> addresses, @Nullable ClientTls tls) {
        return tokens.computeIfAbsent(addresses, key -> {
            Selection selection = select(addresses, tls);
            return selection.logins().stream().findFirst().map(stored -> startRenewing(stored, selection.confirmed()));
        });
    }

    synchronized void stopRenewing() {
        renewers.forEach(LoginRenewer::stop);
        renewers.clear();
        tokens.clear();
    }

    /** Selects the logins for these nodes. If there may be one, first requests the ids of their cluster, without credentials. */
    public Selection select(List<String> addresses, @Nullable ClientTls tls) {
        List<StoredLogin> nearby = at(addresses);
        if (nearby.isEmpty()) {
            return Selection.NONE;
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
            return Selection.NONE;
        }
        List<ResponseHeader> nodes =
                identify(addresses, tls, node -> !loginsTo(node, candidates).isEmpty());
        if (nodes.isEmpty()) {
            return new Selection(candidates, false);
        }
        List<StoredLogin> matches = loginsTo(nodes.get(nodes.size() - 1), candidates);
        if (matches.isEmpty()) {
            warn("not using your login to " + candidates.get(0).login().target().clusterId()
                    + ", because another cluster responds at that address; '" + session.suggest("logout --all")
                    + "' deletes all logins");
        }
        return new Selection(matches, true);
    }

    private static List<StoredLogin> loginsTo(ResponseHeader node, List<StoredLogin> logins) {
        return logins.stream()
                .filter(each -> each.login().target().isCluster(node.getClusterId(), node.getFoundingId()))
                .toList();
    }

    /** Queries all addresses at once. Returns the responses that identify a cluster, up to the first one that {@code isWanted} accepts. */
    private List<ResponseHeader> identify(
            List<String> addresses, @Nullable ClientTls tls, Predicate<ResponseHeader> isWanted) {
        List<ResponseHeader> nodes = new ArrayList<>();
        try (RegistryClient anonymous = session.connect(addresses, new CliCredentials(tls, null, null))) {
            BlockingQueue<Optional<ResponseHeader>> responses = new ArrayBlockingQueue<>(addresses.size());
            for (String address : addresses) {
                var unused = AdminCalls.of(anonymous)
                        .at(address)
                        .callAsync(AccessServiceGrpc.getDescribeSignOnMethod())
                        .thenApply(DescribeSignOnResponse::getHeader)
                        .whenComplete((node, failure) -> responses.add(Optional.ofNullable(node)));
            }
            for (int i = 0; i < addresses.size() && nodes.stream().noneMatch(isWanted); i++) {
                responses.take().filter(node -> node.getFoundingId() != 0).ifPresent(nodes::add);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return nodes;
    }

    /** If no node has responded, an expired login is only a warning, so that it does not hide the outage. */
    private LoginToken startRenewing(StoredLogin stored, boolean confirmed) {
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
            CliException expired = renewer.isRenewable()
                    ? new CliException(
                            CliExitCode.UNAVAILABLE,
                            "LOGIN_NOT_RENEWED",
                            "cannot renew " + subject + ": " + problem.get())
                    : new CliException(
                            CliExitCode.REFUSED,
                            "LOGIN_EXPIRED",
                            subject + " has expired: " + problem.get() + "; run '" + loginCommand(stored.login())
                                    + "'");
            if (confirmed) {
                throw expired;
            }
            warn(String.valueOf(expired.getMessage()));
        } else {
            problem.ifPresent(reason -> warnNotRenewed(subject, reason));
        }
        Optional<String> known = problem;
        Thread thread =
                new Thread(() -> renewer.keepRenewing(known, reason -> warnNotRenewed(subject, reason)), "renew-login");
        thread.setDaemon(true);
        thread.start();
        renewers.add(renewer);
        LoginTarget target = stored.login().target();
        return new LoginToken(renewer::token, target.clusterId(), target.foundingId());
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
