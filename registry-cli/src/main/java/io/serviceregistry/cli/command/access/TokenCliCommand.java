package io.serviceregistry.cli.command.access;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.CommandGroup;
import io.serviceregistry.cli.command.common.GrantListing;
import io.serviceregistry.cli.command.common.PagedListing;
import io.serviceregistry.cli.command.option.ConsistencyOptions;
import io.serviceregistry.cli.command.option.GrantLifetimeOption;
import io.serviceregistry.cli.command.option.GrantOptions;
import io.serviceregistry.cli.command.option.OverlapOption;
import io.serviceregistry.cli.output.json.AccessControlJson;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.cli.output.text.AccessControlFormatter;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.client.internal.admin.Token;
import io.serviceregistry.proto.v1.AccessServiceGrpc;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.Grant;
import io.serviceregistry.proto.v1.Member;
import io.serviceregistry.proto.v1.RotateTokenRequest;
import io.serviceregistry.proto.v1.RotateTokenResponse;
import io.serviceregistry.proto.v1.SetGrantRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code token} commands, which manage tokens. Secrets are generated locally, and only their hashes reach the registry. */
@Command(name = "token", description = "Create, list, rotate and revoke tokens.")
public final class TokenCliCommand extends CommandGroup {
    @Command(
            name = "new",
            description = {
                "Generate a token for auth.operators, or for a grant that apply manages.",
                "Works offline. The token has all permissions on every node whose auth.operators file"
                        + " contains its line."
            })
    public static final class New extends NamedTokenCommand {

        @Mixin
        private NewTokenWriter output = new NewTokenWriter();

        @Option(
                names = "--operators",
                paramLabel = "FILE",
                description =
                        "Add the token's line to this operators file. With --force, it replaces the lines of the same name.")
        private @Nullable Path operators;

        @Option(
                names = "--for-apply",
                description = "Print the token's grant for the files of apply, instead of an operator's line.")
        private boolean forApply;

        @Override
        protected void execute() {
            Token token = Token.generate(name);
            if (forApply && operators != null) {
                throw new IllegalArgumentException(
                        "--for-apply and --operators exclude each other: an operator token has all permissions");
            }
            output.deliver(session, token, () -> {
                if (operators != null) {
                    OperatorTokensFile.add(operators, token, output.isForced());
                }
                return WriteResultJson.empty()
                        .put("who", forApply ? token.who() : "operator:" + name)
                        .put("line", forApply ? null : token.operatorLine())
                        .put("token_hash", token.hash());
            });
            session.noticeUnlessJson(advice(token));
        }

        private String advice(Token token) {
            if (operators != null) {
                return "Added the token's line to " + operators + ". Use this file as auth.operators on each node.";
            }
            String grant =
                    "To give the token limited permissions, add this entry to the grants of apply, and list its rules in allow:\n"
                            + "- {who: \"" + token.who() + "\", token-hash: \"" + token.hash() + "\", allow: none}";
            return forApply
                    ? grant
                    : grant
                            + "\nTo give it ALL permissions instead, add this line to the auth.operators file of each node:\n"
                            + token.operatorLine();
        }
    }

    @Command(
            name = "create",
            description = {
                "Create a token with the given permissions.",
                "The token is shown only once, because the registry stores only its hash."
            })
    public static final class Create extends NamedTokenCommand {

        @Mixin
        private GrantOptions grant = new GrantOptions();

        @Mixin
        private NewTokenWriter output = new NewTokenWriter();

        @Override
        protected void execute() {
            Token token = Token.generate(name);
            SetGrantRequest request = grant.request(token.who(), token.hash());
            AdminCalls admin = session.admin(); // fail before a file is written
            output.deliver(
                    session,
                    token,
                    () -> AccessControlJson.granted(
                            request, admin.call(AccessServiceGrpc.getSetGrantMethod(), request)));
            session.noticeUnlessJson(AccessControlFormatter.granted(request));
            GrantWarnings.of(request.getRulesList()).forEach(session::noticeUnlessJson);
        }
    }

    @Command(
            name = "rotate",
            description = {
                "Give a token a new secret, and keep its name and rules.",
                "The new secret is shown only once. The previous one stays valid during the overlap."
            })
    public static final class Rotate extends NamedTokenCommand {

        @Mixin
        private OverlapOption overlap = new OverlapOption();

        @Mixin
        private GrantLifetimeOption lifetime = new GrantLifetimeOption();

        @Mixin
        private NewTokenWriter output = new NewTokenWriter();

        @Override
        protected void execute() {
            Token token = Token.generate(GrantCliCommand.principal(name).replaceFirst("^token:", ""));
            RotateTokenRequest.Builder request = overlap.request(token);
            lifetime.millis().ifPresent(request::setExpiresAfterMillis);
            AdminCalls admin = session.admin(); // fail before a file is written
            output.deliver(
                    session,
                    token,
                    () -> WriteResultJson.empty()
                            .put("who", token.who())
                            .put("token_hash", token.hash())
                            .put(
                                    "revision",
                                    admin.call(AccessServiceGrpc.getRotateTokenMethod(), request.build())
                                            .getHeader()
                                            .getRevision()));
            session.noticeUnlessJson(overlap.describe(token));
        }
    }

    @Command(
            name = "list",
            description = {
                "List the tokens, and when each of their secrets was last used.",
                "Operator tokens are not listed. They are in the auth.operators file of each node."
            })
    public static final class ListAll extends CliCommand {

        @Mixin
        private ConsistencyOptions consistency = new ConsistencyOptions();

        @Override
        protected void execute() {
            PagedListing<Grant> all = GrantListing.fetchAll(session.admin(), consistency.options());
            List<Grant> tokens = all.items().stream()
                    .filter(grant -> grant.getWho().startsWith("token:"))
                    .toList();
            List<String> unreported = nodesThatCannotRecord();
            ObjectNode json = AccessControlJson.grants(all.header(), tokens);
            unreported.forEach(json.putArray("incomplete")::add);
            session.print(json, () -> {
                session.terminal()
                        .print(AccessControlFormatter.tokens(
                                tokens,
                                all.header().registryTimeMillis(),
                                session.clock().now()));
                session.terminal().print(all.footer());
            });
            if (!unreported.isEmpty()) {
                session.noticeUnlessJson(
                        "Warning: LAST USED may lack the latest uses on nodes that are unreachable or not ready: "
                                + String.join(", ", unreported) + '.');
            }
        }

        private List<String> nodesThatCannotRecord() {
            Map<String, Boolean> ready = new TreeMap<>();
            for (Member member : session.admin()
                    .call(AdminServiceGrpc.getListMembersMethod())
                    .getMembersList()) {
                ready.put(member.getNodeId(), member.getStatus().getReady());
                member.getStatus()
                        .getReplicasList()
                        .forEach(replica -> ready.merge(replica.getNodeId(), replica.getReady(), Boolean::logicalOr));
            }
            ready.values().removeIf(Boolean::booleanValue);
            return List.copyOf(ready.keySet());
        }
    }

    @Command(name = "revoke", description = "Revoke a token on all nodes.")
    public static final class Revoke extends NamedTokenCommand {

        @Option(
                names = "--previous",
                description = "Revoke only the previous secrets, which ends the overlap of a rotation.")
        private boolean previous;

        @Override
        protected void execute() {
            String who = GrantCliCommand.principal(name.startsWith("token:") ? name : "token:" + name);
            if (!previous) {
                GrantCliCommand.revoke(session, who);
                return;
            }
            RotateTokenResponse response = session.admin()
                    .call(
                            AccessServiceGrpc.getRotateTokenMethod(),
                            RotateTokenRequest.newBuilder()
                                    .setWho(who)
                                    .setOverlapMillis(0)
                                    .build());
            long revision = response.getHeader().getRevision();
            session.print(
                    WriteResultJson.empty()
                            .put("who", who)
                            .put("revision", revision)
                            .put("unchanged", response.getUnchanged()),
                    response.getUnchanged()
                            ? who + " has no previous secret; nothing was changed"
                            : "Revoked the previous secrets of " + who + ": revision " + revision);
        }
    }

    private abstract static class NamedTokenCommand extends CliCommand {

        @Parameters(
                index = "0",
                paramLabel = "NAME",
                description = "Token name: 1 to 64 characters from [A-Za-z0-9._-].")
        String name = "";
    }
}
