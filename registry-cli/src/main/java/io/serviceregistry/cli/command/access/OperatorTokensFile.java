package io.serviceregistry.cli.command.access;

import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.client.Token;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Changes the file of operator token hashes that the node setting {@code auth.operators} refers to. */
final class OperatorTokensFile {
    private OperatorTokensFile() {}

    /**
     * Adds the token's line in the file's existing encoding. Writes in place, because the file may be bind-mounted into a container.
     *
     * @param replace whether to delete the other lines with the token's name
     */
    static void add(Path file, Token token, boolean replace) {
        try {
            byte[] existing = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
            Charset charset = charset(existing);
            String text = new String(existing, charset);
            String name = Pattern.quote(token.operatorLine().split(" ", 2)[0]);
            String kept = replace ? text.replaceAll("(?m)^(\uFEFF?)\\h*" + name + "\\h.*\\R?", "$1") : text;
            String line = (kept.matches("(?s)\uFEFF?|.*\\n") ? "" : "\n") + token.operatorLine() + '\n';
            boolean appends = kept.equals(text);
            Files.writeString(
                    file,
                    appends ? line : kept + line,
                    charset,
                    StandardOpenOption.CREATE,
                    appends ? StandardOpenOption.APPEND : StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.SYNC);
        } catch (IOException e) {
            throw new CliException(CliExitCode.FAILED, "NOT_WRITTEN", file + " cannot be written: " + e);
        }
    }

    private static Charset charset(byte[] content) {
        return Stream.of(StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)
                .filter(charset -> new String(content, charset).startsWith("\uFEFF"))
                .findFirst()
                .orElse(StandardCharsets.UTF_8);
    }
}
