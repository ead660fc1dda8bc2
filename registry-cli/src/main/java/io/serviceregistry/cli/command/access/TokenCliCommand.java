package io.serviceregistry.cli.command.access;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.CommandGroup;
import io.serviceregistry.cli.command.option.ConsistencyOptions;
import io.serviceregistry.cli.command.option.GrantOptions;
import io.serviceregistry.cli.output.json.AccessControlJson;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.cli.output.text.AccessControlFormatter;
import io.serviceregistry.client.GrantRequest;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.Token;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code token} commands, which manage tokens. Secrets are generated locally, and only their hashes reach the registry. */
@Command(name = "token", description = "Create, list and revoke tokens.")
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
            GrantRequest request = grant.request(token.who(), token.hash());
            RegistryClient client = session.client(); // fail before a file is written
            output.deliver(session, token, () -> AccessControlJson.granted(request, client.setGrant(request)));
            session.noticeUnlessJson(AccessControlFormatter.granted(request));
            GrantWarnings.of(request.rules()).forEach(session::noticeUnlessJson);
        }
    }

    @Command(
            name = "list",
            description = {
                "List the tokens, without their secrets.",
                "Operator tokens are not listed. They are in the auth.operators file of each node."
            })
    public static final class ListAll extends CliCommand {

        @Mixin
        private ConsistencyOptions consistency = new ConsistencyOptions();

        @Override
        protected void execute() {
            GrantCliCommand.list(session, "token:", consistency.options());
        }
    }

    @Command(name = "revoke", description = "Revoke a token on all nodes.")
    public static final class Revoke extends NamedTokenCommand {

        @Override
        protected void execute() {
            GrantCliCommand.revoke(session, name.startsWith("token:") ? name : "token:" + name);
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
