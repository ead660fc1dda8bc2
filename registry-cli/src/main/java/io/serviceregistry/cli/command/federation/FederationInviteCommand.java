package io.serviceregistry.cli.command.federation;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.apply.OwnPermissions;
import io.serviceregistry.cli.certs.CaBundle;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.FileArgument;
import io.serviceregistry.cli.command.common.GrantListing;
import io.serviceregistry.cli.command.common.OutputFile;
import io.serviceregistry.cli.command.option.OverlapOption;
import io.serviceregistry.cli.federation.FederationInvitation;
import io.serviceregistry.cli.federation.InvitationTokens;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.cli.text.GrpcAddress;
import io.serviceregistry.client.ClientTls;
import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.internal.admin.Rules;
import io.serviceregistry.client.internal.admin.Token;
import io.serviceregistry.proto.v1.AccessMode;
import io.serviceregistry.proto.v1.AccessServiceGrpc;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.Grant;
import io.serviceregistry.proto.v1.Member;
import io.serviceregistry.proto.v1.Rule;
import io.serviceregistry.proto.v1.SetGrantRequest;
import io.serviceregistry.proto.v1.Verb;
import io.serviceregistry.proto.v1.WhoAmIResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code federation invite} command, which runs against the exporting cluster and writes an invitation. */
@Command(
        name = "invite",
        description = {
            "Allow another cluster to mirror namespaces of this one.",
            "Prints an invitation for 'federation connect', with the addresses and the CA of this cluster. If you have"
                    + " the admin permission, and the link uses TLS or loopback addresses, it also has a new token that"
                    + " may only discover the given services, so keep it secret.",
            "To rotate the token, repeat the command with the same NAME, and connect again."
        })
public final class FederationInviteCommand extends CliCommand {

    @Parameters(
            index = "0",
            paramLabel = "NAME",
            description = "Name of the invited cluster, which becomes part of the token's name.")
    private String name = "";

    @Option(
            names = {"-n", "--namespace", "--ns"},
            required = true,
            split = RemoteLinkOptions.COMMA,
            splitSynopsisLabel = ",",
            paramLabel = "NAMESPACE",
            description = "Namespace to export. Repeatable.")
    private List<String> namespaces = List.of();

    @Option(
            names = "--service",
            split = RemoteLinkOptions.COMMA,
            splitSynopsisLabel = ",",
            paramLabel = "PATTERN",
            description = "Service to export from each namespace. May end in the wildcard *. Repeatable. Requires"
                    + " access control. Default: all services.")
    private List<String> services = List.of();

    @Option(
            names = "--advertise",
            split = RemoteLinkOptions.COMMA,
            splitSynopsisLabel = ",",
            paramLabel = "HOST:PORT",
            description =
                    "gRPC addresses at which the invited cluster reaches this one. Default: those of the members.")
    private List<String> advertised = List.of();

    @Mixin
    private OverlapOption overlap = new OverlapOption();

    @Option(
            names = "--out",
            paramLabel = "FILE",
            converter = FileArgument.OrStream.class,
            description = "Write the invitation to this file, readable only by you, instead of printing it.")
    private @Nullable Path file;

    @Option(names = "--force", description = "Overwrite the file if it exists.")
    private boolean force;

    @Override
    protected void execute() {
        InvitationTokens.checkName(name);
        for (String namespace : namespaces) {
            if (!namespace.matches("[A-Za-z0-9._-]+")) {
                throw new IllegalArgumentException(
                        "--namespace: '" + namespace + "' (expected: the name of a namespace, without a wildcard)");
            }
        }
        if (namespaces.isEmpty()) {
            throw new IllegalArgumentException("--namespace: none (expected: at least one)");
        }
        WhoAmIResponse caller = session.admin().call(AccessServiceGrpc.getWhoAmIMethod());
        boolean open = caller.getMode() == AccessMode.ACCESS_MODE_OPEN;
        if (open && !services.isEmpty()) {
            throw new IllegalArgumentException("--service has no effect, because this cluster lets every caller"
                    + " discover every service: enforce access control with 'access close', or omit the option");
        }
        FederationInvitation invitation = invitation(caller);
        boolean protectsToken =
                invitation.tls() || invitation.addresses().stream().allMatch(LinkWarnings::isLoopback);
        if (!open && !protectsToken) {
            throw new IllegalArgumentException("this cluster enforces access control, and a link's token requires TLS,"
                    + " except to loopback addresses: enable TLS on this cluster, and provide its CA file with --ca or"
                    + " REGISTRY_CA");
        }
        // An open cluster issues a token too, so that the link survives 'access close'.
        if (!open || (protectsToken && new OwnPermissions(caller).isAdmin())) {
            inviteWithToken(invitation);
            return;
        }
        deliver(invitation, null, () -> {});
        session.noticeUnlessJson("The invitation has no token, so the link works only while this cluster does not"
                + " enforce access control. A token requires " + (protectsToken ? "the admin permission." : "TLS."));
    }

    private void inviteWithToken(FederationInvitation invitation) {
        List<Grant> existing = InvitationTokens.of(
                name,
                GrantListing.fetchAll(session.admin(), ReadOptions.linearizable())
                        .items());
        Token token = InvitationTokens.generate(name, existing);
        SetGrantRequest.Builder grant = token.grant(rules()).setNote("federation link of " + name);
        deliver(invitation.withToken(token.text()), token.who(), () -> {
            // The rules come first, so that invalid ones leave the secret of the running link valid.
            session.admin()
                    .call(
                            AccessServiceGrpc.getSetGrantMethod(),
                            (existing.isEmpty() ? grant : grant.clearTokenHash()).build());
            if (!existing.isEmpty()) {
                session.admin()
                        .call(
                                AccessServiceGrpc.getRotateTokenMethod(),
                                overlap.request(token).setExpiresAfterMillis(0).build());
            }
        });
        session.noticeUnlessJson(
                existing.isEmpty()
                        ? "Created " + token.who() + ", which may only discover the exported services."
                        : overlap.describe(token) + " Run 'federation connect' with the new invitation.");
        existing.stream()
                .skip(1)
                .forEach(older -> session.noticeUnlessJson(
                        "Warning: the earlier " + older.getWho() + " stays valid until it expires, or you revoke it."));
    }

    private List<Rule> rules() {
        List<String> patterns = services.isEmpty() ? List.of("*") : services;
        return namespaces.stream()
                .flatMap(namespace ->
                        patterns.stream().map(service -> Rules.of(Set.of(Verb.VERB_DISCOVER), namespace, service)))
                .distinct()
                .toList();
    }

    /** Returns the addresses of the members. A read replica does not reveal them, so the invited cluster then uses the replicas too. */
    private List<String> defaultAddresses() {
        List<String> members = session.admin().call(AdminServiceGrpc.getListMembersMethod()).getMembersList().stream()
                .map(Member::getGrpcAddress)
                .toList();
        return members.contains("") ? session.allAddresses() : members;
    }

    /** Returns the invitation without a token. */
    private FederationInvitation invitation(WhoAmIResponse caller) {
        List<String> addresses = advertised.isEmpty()
                ? defaultAddresses()
                : advertised.stream()
                        .map(address -> GrpcAddress.parse(address).toString())
                        .toList();
        ClientTls tls = session.credentialsResolver().withoutLogin().tls();
        CaBundle ca =
                tls == null ? CaBundle.EMPTY : tls.roots().map(CaBundle::read).orElse(CaBundle.EMPTY);
        LinkWarnings.ifLoopback(session, addresses);
        return new FederationInvitation(
                caller.getHeader().getClusterId(),
                addresses,
                tls != null,
                ca,
                "",
                namespaces.stream().distinct().toList());
    }

    /** Activates the token and outputs the invitation. A file is replaced only after its new token has become valid. */
    private void deliver(FederationInvitation invitation, @Nullable String who, Runnable activate) {
        ObjectNode content = invitation.json();
        String text = (session.isJson() ? TerminalEscaper.json(content) : content.toPrettyString()) + '\n';
        Path target = file;
        if (target == null || FileArgument.isStandardOutput(target)) {
            activate.run();
            session.terminal().write(text.getBytes(StandardCharsets.UTF_8));
            return;
        }
        try {
            OutputFile.at(session, target, force).write(temporary -> {
                Files.writeString(temporary, text, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
                activate.run();
                return temporary;
            });
        } catch (IOException e) {
            throw new CliException(CliExitCode.FAILED, "NOT_WRITTEN", target + " cannot be written: " + e);
        }
        session.print(
                WriteResultJson.empty()
                        .put("cluster", invitation.cluster())
                        .put("who", who)
                        .put("file", target.toString()),
                "Wrote the invitation to " + target + ". Pass it to 'federation connect --invitation' in " + name
                        + '.');
    }
}
