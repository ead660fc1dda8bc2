package io.serviceregistry.cli.command.access;

import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.client.internal.admin.Token;
import io.serviceregistry.internal.file.InvalidTextException;
import io.serviceregistry.internal.file.TextFileReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.regex.Pattern;

/** Changes the file of operator token hashes that the node setting {@code auth.operators} refers to. */
final class OperatorTokensFile {
    private OperatorTokensFile() {}

    /**
     * Adds the token's line. Writes in place, because the file may be bind-mounted into a container.
     *
     * @param replace whether to delete the other lines with the token's name
     */
    static void add(Path file, Token token, boolean replace) {
        try {
            String text = Files.exists(file) ? TextFileReader.read(file) : "";
            String name = Pattern.quote(token.operatorLine().split(" ", 2)[0]);
            String kept = replace ? text.replaceAll("(?m)^\\h*" + name + "\\h.*\\R?", "") : text;
            String line = (kept.isEmpty() || kept.endsWith("\n") ? "" : "\n") + token.operatorLine() + '\n';
            boolean appends = kept.equals(text);
            Files.writeString(
                    file,
                    appends ? line : kept + line,
                    StandardOpenOption.CREATE,
                    appends ? StandardOpenOption.APPEND : StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.SYNC);
        } catch (InvalidTextException e) {
            throw new CliException(CliExitCode.FAILED, "NOT_WRITTEN", file + ": " + e.getMessage());
        } catch (IOException e) {
            throw new CliException(CliExitCode.FAILED, "NOT_WRITTEN", file + " cannot be written: " + e);
        }
    }
}
