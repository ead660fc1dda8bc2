package io.serviceregistry.cli.command.federation;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.InputFile;
import io.serviceregistry.cli.federation.FederationInvitation;
import io.serviceregistry.cli.federation.FederationReport;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.cli.output.text.FederationFormatter;
import io.serviceregistry.cli.time.PollingDeadline;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.federation.RemoteLink;
import io.serviceregistry.client.federation.RemoteLinkStatus;
import io.serviceregistry.client.federation.RemoteLinks;
import io.serviceregistry.internal.file.TextFileReader;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code federation connect} command, which runs against the importing cluster and adds or changes a link. */
@Command(
        name = "connect",
        description = {
            "Mirror a remote cluster, or change the settings of its link.",
            "Takes the settings from the options, then from the invitation, then from the existing link. A node tests"
                    + " them first, and changes nothing if that fails. Waits up to --timeout until the mirrors are"
                    + " synchronized."
        })
public final class FederationConnectCommand extends CliCommand {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "NAME",
            description = "Name by which local callers select the remote. Default: the cluster id in the invitation.")
    private @Nullable String name;

    @Option(
            names = "--invitation",
            paramLabel = "FILE",
            description =
                    "File from 'federation invite', or - for standard input. Sets the addresses, TLS, CA, token and namespaces.")
    private @Nullable String invitationFile;

    @Mixin
    private RemoteLinkOptions options = new RemoteLinkOptions();

    @Option(
            names = "--no-check",
            description =
                    "Store the settings without testing them, and do not wait for the mirrors. Also skips the check"
                            + " that the old home of a namespace has given it up.")
    private boolean noCheck;

    @Override
    protected void execute() {
        options.validate();
        Optional<FederationInvitation> invitation =
                Optional.ofNullable(invitationFile).map(FederationConnectCommand::read);
        String remote = Optional.ofNullable(name)
                .or(() -> invitation.map(FederationInvitation::cluster))
                .orElseThrow(() -> new IllegalArgumentException("specify the NAME of the remote, or --invitation"));
        RemoteLinks current = currentLinks();
        if (remote.equals(current.header().clusterId())) {
            throw new IllegalArgumentException(
                    "'" + remote + "' is the id of this cluster: give the remote another NAME, or check --address");
        }
        Optional<RemoteLink> existing = current.find(remote).map(RemoteLinkStatus::link);
        RemoteLink base = existing.orElse(RemoteLink.of(remote, List.of()));
        RemoteLink link =
                options.applyTo(invitation.map(given -> given.applyTo(base)).orElse(base));
        if (link.addresses().isEmpty()) {
            throw new IllegalArgumentException(
                    "'" + remote + "' is a new remote: pass --invitation or --remote-address");
        }
        if (link.namespaces().isEmpty() && link.homeNamespaces().isEmpty()) {
            throw new IllegalArgumentException("the link needs at least one --namespace or --home"
                    + (existing.isPresent() ? "; 'federation disconnect' removes it" : ""));
        }

        store(link, existing.map(RemoteLink::token).filter(link.token()::equals).isPresent());

        LinkWarnings.ifDropped(session, "No longer mirrored from " + remote, base.namespaces(), link.namespaces());
        LinkWarnings.ifDropped(
                session, remote + " is no longer the home of", base.homeNamespaces(), link.homeNamespaces());

        boolean synced = !noCheck && awaitMirrors(remote);
        session.print(
                WriteResultJson.empty()
                        .put("name", remote)
                        .put("created", existing.isEmpty())
                        .put("synchronized", synced),
                (existing.isEmpty() ? "Connected " : "Updated ")
                        + remote
                        + (synced && !link.namespaces().isEmpty() ? ": the mirrors are synchronized." : "."));
    }

    /**
     * Returns the links from a node that has applied as much of the log as any other member. Listing links is a local read, and changing an outdated copy
     * of the settings would undo an earlier command.
     */
    private RemoteLinks currentLinks() {
        long applied = session.admin().call(AdminServiceGrpc.getListMembersMethod()).getMembersList().stream()
                .mapToLong(member -> member.getStatus().getHeader().getLogIndex())
                .max()
                .orElse(0);
        PollingDeadline deadline = deadline();
        do {
            RemoteLinks links = session.client().listRemotes();
            if (links.header().logIndex() >= applied) {
                return links;
            }
        } while (deadline.pause());
        throw new CliException(
                CliExitCode.UNAVAILABLE, "NOT_HEALTHY", "the node has not caught up with the other members; try again");
    }

    /** Stores the link. The server keeps a stored token only if the new settings cannot send it to another server. */
    private void store(RemoteLink link, boolean keepsToken) {
        try {
            var unused = session.client().setRemote(link, !noCheck);
        } catch (RegistryException e) {
            if (keepsToken && "remote.token".equals(e.details().metadata().get("field"))) {
                throw new IllegalArgumentException(
                        "the stored token is not sent with other TLS settings, or to a new address that the link's own CA"
                                + " does not verify: pass --remote-token-file or --invitation too");
            }
            throw e;
        }
    }

    /** Returns true once the mirrors of all responding members are fresh. Otherwise prints a warning, because the link is already stored. */
    private boolean awaitMirrors(String remote) {
        PollingDeadline deadline = deadline();
        List<String> errors;
        do {
            try {
                FederationReport report = FederationReport.gather(session.client(), session.allAddresses());
                errors = FederationFormatter.errors(report);
                if (report.links().stream()
                        .anyMatch(link -> link.settings().name().equals(remote) && link.isHealthy())) {
                    return true;
                }
            } catch (RegistryException e) {
                errors = List.of(TerminalEscaper.escape(String.valueOf(e.getMessage())));
            }
        } while (deadline.pause());
        session.terminal()
                .notice("Warning: the link is stored, but its mirrors are not synchronized yet. See '"
                        + session.suggest("federation status") + "'.");
        errors.forEach(session.terminal()::notice);
        return false;
    }

    private PollingDeadline deadline() {
        return PollingDeadline.of(session.clock(), session.options().timeout(), POLL_INTERVAL);
    }

    private static FederationInvitation read(String file) {
        String text = InputFile.read(file, TextFileReader::read);
        try {
            return FederationInvitation.parse(text);
        } catch (IllegalArgumentException e) {
            throw new CliException(
                    CliExitCode.USAGE,
                    "BAD_INVITATION",
                    (file.equals("-") ? "standard input" : file) + " is not an invitation from 'federation invite': "
                            + e.getMessage());
        }
    }
}
