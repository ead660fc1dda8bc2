package io.serviceregistry.cli.command.access;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.CliCredentials;
import io.serviceregistry.cli.command.common.CliCredentials.LoginToken;
import io.serviceregistry.cli.login.BrowserFlow;
import io.serviceregistry.cli.login.DeviceFlow;
import io.serviceregistry.cli.login.IdentityProvider;
import io.serviceregistry.cli.login.LocalBrowser;
import io.serviceregistry.cli.login.Login;
import io.serviceregistry.cli.login.LoginFile;
import io.serviceregistry.cli.login.LoginTarget;
import io.serviceregistry.cli.login.LoginTokens;
import io.serviceregistry.cli.login.ProviderException;
import io.serviceregistry.cli.login.TokenResponse;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.output.json.AccessControlJson;
import io.serviceregistry.cli.output.text.AccessControlFormatter;
import io.serviceregistry.cli.text.GrpcAddress;
import io.serviceregistry.client.ClientTls;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.proto.v1.AccessMode;
import io.serviceregistry.proto.v1.AccessServiceGrpc;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.DescribeSignOnResponse;
import io.serviceregistry.proto.v1.ListGrantsRequest;
import io.serviceregistry.proto.v1.Member;
import io.serviceregistry.proto.v1.SignOnProvider;
import io.serviceregistry.proto.v1.WhoAmIResponse;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code login} command, which obtains a JWT from the cluster's identity provider and stores it for later commands. */
@Command(
        name = "login",
        description = {
            "Sign in to a cluster with single sign-on.",
            "Opens the sign-in page in your browser. Over SSH, it prints a link and a code, which you confirm on any device. Later"
                    + " commands with the same --address and --ca use the login and renew it, unless they are given a token or a client certificate."
        })
public final class LoginCommand extends CliCommand {
    private enum Flow {
        AUTO,
        BROWSER,
        DEVICE
    }

    @Option(
            names = "--flow",
            paramLabel = "FLOW",
            description =
                    "How to sign in: browser (on this machine), device (with a code, on any device) or auto. Default: auto, which"
                            + " uses the browser if this machine has one and the provider allows it.")
    private Flow flow = Flow.AUTO;

    @Option(
            names = "--provider-ca",
            paramLabel = "FILE",
            description = "Verify the identity provider with the CA in this PEM file. Default: the JVM's trust store.")
    private @Nullable Path providerCa;

    @Override
    protected void execute() throws InterruptedException {
        List<String> addresses = session.allAddresses();
        ClientTls tls = tlsWithoutCertificate();
        DescribeSignOnResponse cluster;
        try (RegistryClient anonymous = session.connect(addresses, new CliCredentials(tls, null, null))) {
            cluster = AdminCalls.of(anonymous).call(AccessServiceGrpc.getDescribeSignOnMethod());
        }
        SignOnProvider provider = cluster.getProvider();
        String clusterId = cluster.getHeader().getClusterId();
        if (!cluster.hasProvider()) {
            throw new CliException(
                    CliExitCode.FAILED,
                    "NO_SIGN_ON",
                    "node " + cluster.getHeader().getNodeId() + " of cluster " + clusterId
                            + " has no single sign-on: set ui.oidc-client-id on every node, or pass a token with --token-file");
        }
        if (cluster.getHeader().getFoundingId() == 0) {
            throw new CliException(
                    CliExitCode.UNAVAILABLE,
                    "NOT_READY",
                    "node " + cluster.getHeader().getNodeId()
                            + " does not know the bootstrap id, to which a login is bound:"
                            + " retry when the cluster has a leader");
        }
        if (tls == null
                && addresses.stream()
                        .noneMatch(address -> GrpcAddress.parse(address).isLoopback())) {
            throw new IllegalArgumentException(
                    "a login requires TLS, except to localhost; provide the CA file with --ca or REGISTRY_CA");
        }
        Path ca = providerCa == null ? null : providerCa.toAbsolutePath();
        TokenResponse response;
        LoginTokens tokens;
        try {
            IdentityProvider endpoints =
                    IdentityProvider.discover(provider, ca, session.options().timeout());
            response = signIn(endpoints, clusterId);
            tokens = response.tokens(session.clock().now(), "");
        } catch (ProviderException e) {
            throw e.kind() == ProviderException.Kind.UNAVAILABLE
                    ? new CliException(CliExitCode.UNAVAILABLE, "PROVIDER_UNAVAILABLE", e.reason())
                    : loginFailed(e.reason());
        }
        LoginToken token =
                new LoginToken(tokens::jwt, clusterId, cluster.getHeader().getFoundingId());
        try (RegistryClient client = session.connect(addresses, new CliCredentials(tls, null, null, token))) {
            WhoAmIResponse identity = verify(client, response);
            LoginTarget target = new LoginTarget(
                    withMembers(addresses, client),
                    LoginTarget.trustOf(tls),
                    clusterId,
                    cluster.getHeader().getFoundingId());
            store(new Login(target, provider, ca, session.clock().now(), tokens));
            report(identity, tokens);
        }
    }

    /** Omits a client certificate, because its name would hide that the nodes reject the JWT. */
    private @Nullable ClientTls tlsWithoutCertificate() {
        ClientTls tls = session.credentialsResolver().withoutLogin().tls();
        return tls == null ? null : tls.roots().map(ClientTls::trusting).orElseGet(ClientTls::trustingJvmRoots);
    }

    private TokenResponse signIn(IdentityProvider provider, String clusterId)
            throws ProviderException, InterruptedException {
        SecureRandom random = new SecureRandom();
        Optional<LocalBrowser> browser = LocalBrowser.find(session::variable);
        if (flow == Flow.BROWSER || (flow == Flow.AUTO && browser.isPresent())) {
            try (BrowserFlow signIn = new BrowserFlow(provider, session.clock(), random)) {
                if (open(signIn, browser)) {
                    notice("To sign in to the cluster " + clusterId
                            + ", continue in your browser, or open this page on this machine:");
                    notice("  " + signIn.page());
                    notice("If the page rejects the redirect URI " + signIn.redirectUri() + ", use --flow device.");
                    return signIn.awaitTokens();
                }
            } catch (IOException e) {
                throw loginFailed(
                        "cannot listen for the browser's redirect: " + e.getMessage() + "; use --flow device");
            }
        }
        return new DeviceFlow(provider, session.clock(), random).run((page, code) -> prompt(clusterId, page, code));
    }

    /** Opens the sign-in page. Returns false if the device flow must be used instead. */
    private boolean open(BrowserFlow signIn, Optional<LocalBrowser> browser)
            throws ProviderException, InterruptedException {
        if (flow == Flow.AUTO && signIn.isRejected()) {
            notice("Using a code, because the identity provider does not accept the redirect URI "
                    + signIn.redirectUri() + " or the browser flow.");
            return false;
        }
        boolean opened = browser.isPresent() && browser.get().open(signIn.page());
        return opened || flow == Flow.BROWSER;
    }

    private void prompt(String clusterId, URI page, String code) {
        notice("To sign in to the cluster " + clusterId
                + ", open this page in a browser, and enter or confirm the code " + code + ':');
        notice("  " + page);
    }

    /** Returns the identity that the nodes derive from the token, or throws with their reason for rejecting it. */
    private static WhoAmIResponse verify(RegistryClient client, TokenResponse response) {
        try {
            WhoAmIResponse identity = AdminCalls.of(client).call(AccessServiceGrpc.getWhoAmIMethod());
            if (identity.getNamesList().isEmpty()) {
                // An open cluster treats an invalid token as none. Only a call that always needs a permission reports
                // why.
                var local = ListGrantsRequest.newBuilder().setRead(AdminCalls.readOptions(ReadOptions.local()));
                AdminCalls.of(client).call(AccessServiceGrpc.getListGrantsMethod(), local.build());
            }
            return identity;
        } catch (RegistryException e) {
            if (e.reason() != ErrorReason.UNAUTHENTICATED) {
                throw e;
            }
            String reason = String.valueOf(e.getMessage());
            throw loginFailed("the cluster rejected the provider's token: " + reason
                    + response.findIdTokenHint()
                            .filter(hint -> reason.contains("claim"))
                            .map(hint -> "; " + hint)
                            .orElse(""));
        }
    }

    /** Adds the addresses of the members, so that a command such as {@code status} can name a single node. */
    private static List<String> withMembers(List<String> addresses, RegistryClient client) {
        List<String> all = new ArrayList<>(addresses);
        try {
            AdminCalls.of(client).call(AdminServiceGrpc.getListMembersMethod()).getMembersList().stream()
                    .map(Member::getGrpcAddress)
                    .filter(address -> !address.isEmpty())
                    .forEach(all::add);
        } catch (RegistryException ignored) {
            // A user without a grant may not list them. The login is then valid for the given addresses only.
        }
        return all;
    }

    private void store(Login login) {
        Path directory = session.logins().directory();
        try (LoginFile.Lock lock = LoginFile.of(directory, login.target()).lock(session.clock())) {
            lock.write(login);
        } catch (IOException e) {
            throw new CliException(
                    CliExitCode.FAILED,
                    "NOT_WRITTEN",
                    "cannot store the login in " + directory + ": " + e + "; XDG_STATE_HOME selects another directory");
        }
    }

    private void report(WhoAmIResponse identity, LoginTokens tokens) {
        String clusterId = identity.getHeader().getClusterId();
        session.print(
                AccessControlJson.identity(identity).put("cluster", clusterId).put("renewable", tokens.isRenewable()),
                () -> {
                    notice("Signed in to the cluster " + clusterId + '.');
                    session.terminal().print(AccessControlFormatter.identity(identity));
                });
        if (identity.getRulesList().isEmpty() && identity.getMode() == AccessMode.ACCESS_MODE_CLOSED) {
            notice(
                    "warning: no grant gives you a permission. An administrator can add one for your names with 'grant set'.");
        }
        if (!tokens.isRenewable()) {
            notice("warning: the login ends at " + tokens.expiresAt().truncatedTo(ChronoUnit.SECONDS) + ", because "
                    + tokens.notRenewableReason() + '.');
        }
        session.credentialsResolver()
                .explicitIdentity()
                .ifPresent(name -> notice("warning: commands do not use the login while " + name + " is set."));
    }

    private void notice(String line) {
        session.terminal().notice(TerminalEscaper.escape(line));
    }

    private static CliException loginFailed(String reason) {
        return new CliException(CliExitCode.REFUSED, "LOGIN_FAILED", reason);
    }
}
