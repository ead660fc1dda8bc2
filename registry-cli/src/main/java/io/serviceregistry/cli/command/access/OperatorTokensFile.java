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
import java.util.stream.Stream;

/** Appends to the file of operator token hashes that the node setting {@code auth.operators} refers to. */
final class OperatorTokensFile {
    private OperatorTokensFile() {}

    /** Appends the token's line in the file's existing encoding. Writes in place, because the file may be bind-mounted into a container. */
    static void append(Path file, Token token) {
        try {
            byte[] existing = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
            Charset charset = charset(existing);
            String separator = existing.length == 0 || new String(existing, charset).endsWith("\n") ? "" : "\n";
            Files.writeString(
                    file,
                    separator + token.operatorLine() + '\n',
                    charset,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND,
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
