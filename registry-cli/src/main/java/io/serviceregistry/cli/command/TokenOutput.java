package io.serviceregistry.cli.command;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.ExitCode;
import io.serviceregistry.client.Token;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Writes a new token to a file or to standard output. Standard output gets only the token, so {@code $(...)} can capture it. */
final class TokenOutput {
    @Option(
            names = "--out",
            paramLabel = "FILE",
            description = "Write the token to this file, readable only by you, instead of printing it.")
    private @Nullable Path file;

    @Option(names = "--force", description = "Overwrite the file if it exists.")
    private boolean force;

    /**
     * Activates and outputs the token. With {@code --out}, the token is fsynced to a temporary file, then activated, and only then moved
     * over the previous file, so readers of that file never see an invalid token.
     */
    void deliver(Session session, Token token, Supplier<ObjectNode> makeValid) {
        Path target = file;
        if (target == null) {
            session.answer(
                    makeValid.get().put("token", token.text()).putNull("file"),
                    () -> session.terminal().answer(token.text()));
            return;
        }
        try {
            ObjectNode json = NewFile.at(target, force).write(unfinished -> {
                Files.writeString(unfinished, token.text() + '\n', StandardOpenOption.WRITE, StandardOpenOption.SYNC);
                return makeValid.get();
            });
            session.answer(
                    json.putNull("token").put("file", target.toString()),
                    () -> session.terminal().notice("Wrote the token to " + target + '.'));
        } catch (IOException e) {
            throw new CliException(ExitCode.FAILED, "NOT_WRITTEN", target + " cannot be written: " + e);
        }
    }
}
