package io.serviceregistry.client.internal.channel;

import io.serviceregistry.client.internal.concurrent.ClientLog;
import io.serviceregistry.internal.TokenExtractor;
import io.serviceregistry.internal.tls.CredentialFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Supplies the token in a file. The file is read for each call, so the old token can be revoked as soon as the file is rewritten.
 *
 * <p>Thread-safe. One thread reads at a time while the others use the last token, so a hung disk blocks only one attempt.
 */
final class TokenFile implements Supplier<String> {
    private static final ClientLog log = ClientLog.of(TokenFile.class);

    private final Path file;
    private final boolean mayChange; // false for a pipe, which is read only once
    private final AtomicBoolean reading = new AtomicBoolean();
    private volatile String token;
    private boolean warned; // guarded by reading

    TokenFile(Path file) {
        if (file.toString().matches("(?s).*(reg_.+_[0-9a-f]{64}|eyJ[\\w-]+\\.eyJ).*") && !Files.exists(file)) {
            throw new IllegalArgumentException(
                    "token file: its name is a token (expected: a file that holds the token)");
        }
        this.file = file;
        this.mayChange = Files.isRegularFile(file);
        this.token = read(file);
    }

    @Override
    public String get() {
        if (mayChange && reading.compareAndSet(false, true)) {
            try {
                token = read(file);
                warned = false;
            } catch (IllegalArgumentException e) {
                if (!warned) {
                    log.warn("{}; keeping the previous token", e.getMessage());
                }
                warned = true;
            } finally {
                reading.set(false);
            }
        }
        return token;
    }

    private static String read(Path path) {
        CredentialFile file = new CredentialFile("token file", path, "a token, and nothing else");
        return TokenExtractor.findIn(file.text())
                .orElseThrow(
                        () -> file.invalid("is empty, or more than one word, or JSON without a single field token"));
    }
}
