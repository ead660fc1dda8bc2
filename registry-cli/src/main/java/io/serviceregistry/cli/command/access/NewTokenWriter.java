package io.serviceregistry.cli.command.access;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.command.common.FileArgument;
import io.serviceregistry.cli.command.common.OutputFile;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.client.IndeterminateException;
import io.serviceregistry.client.internal.admin.Token;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Writes a new token to a file or to standard output. Standard output gets only the token, so {@code $(...)} can capture it. */
final class NewTokenWriter {
    @Option(
            names = "--out",
            paramLabel = "FILE",
            converter = FileArgument.OrStream.class,
            description = "Write the token to this file, readable only by you, instead of printing it.")
    private @Nullable Path file;

    @Option(names = "--force", description = "Overwrite the file if it exists.")
    private boolean force;

    boolean isForced() {
        return force;
    }

    /**
     * Activates and outputs the token. With {@code --out}, the token is fsynced to a temporary file, then activated, and only then moved
     * over the previous file, so readers of that file never see an invalid token. If the outcome of the activation is indeterminate,
     * the token is still output, but to a file beside the previous one.
     */
    void deliver(CliInvocationContext session, Token token, Supplier<ObjectNode> activate) {
        try {
            write(session, token, file, activate);
        } catch (IndeterminateException e) {
            // The token may be the caller's only valid one now. So may the previous file, and that of an earlier
            // attempt.
            Path beside = file == null || FileArgument.isStream(file)
                    ? file
                    : Path.of(file + "." + token.hash().substring(0, 8));
            write(session, token, beside, () -> WriteResultJson.empty().put("who", token.who()));
            session.noticeUnlessJson("The new token may be valid. Test it with 'whoami --token-file FILE'.");
            throw e;
        }
    }

    private void write(
            CliInvocationContext session, Token token, @Nullable Path target, Supplier<ObjectNode> activate) {
        if (target == null || FileArgument.isStandardOutput(target)) {
            session.print(activate.get().put("token", token.text()).putNull("file"), token.text());
            return;
        }
        try {
            ObjectNode json = OutputFile.at(session, target, force).write(temporary -> {
                Files.writeString(temporary, token.text() + '\n', StandardOpenOption.WRITE, StandardOpenOption.SYNC);
                return activate.get();
            });
            session.print(
                    json.putNull("token").put("file", target.toString()),
                    () -> session.terminal().notice("Wrote the token to " + target + '.'));
        } catch (IOException e) {
            throw new CliException(CliExitCode.FAILED, "NOT_WRITTEN", target + " cannot be written: " + e);
        }
    }
}
