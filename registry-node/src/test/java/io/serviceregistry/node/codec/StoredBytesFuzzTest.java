package io.serviceregistry.node.codec;

import io.serviceregistry.node.codec.file.BackupFile;
import io.serviceregistry.node.testkit.ParserFuzzer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that fuzzed log entries, snapshots and backups are either decoded or reported as corrupt, even if their checksum is valid. */
class StoredBytesFuzzTest {
    private static final int DIGEST_BYTES = 32;
    private static final int FOOTER_BYTES = Long.BYTES + DIGEST_BYTES + Long.BYTES;
    private static final Path BACKUP = Path.of("src/test/resources/released/bcf0713/registry.backup");

    @ParameterizedTest
    @ValueSource(strings = {"entry-v1.hex", "entry-level2.hex"})
    void entries(String golden) {
        ParserFuzzer.bytes(
                getClass(),
                new GoldenHexFile(golden).goldenBytes(),
                CorruptLogException.class,
                bytes -> LogEntryCodec.decode(ByteBuffer.wrap(bytes)));
    }

    @Test
    void snapshots() throws IOException {
        ByteArrayOutputStream good = new ByteArrayOutputStream();
        StateImageCodec.write(BackupFile.read(BACKUP).image(), "test", good);

        ParserFuzzer.bytes(
                getClass(),
                good.toByteArray(),
                CorruptSnapshotException.class,
                bytes -> StateImageCodec.read(new ByteArrayInputStream(bytes), "test"));
    }

    @Test
    void backups(@TempDir Path directory) throws IOException {
        byte[] good = Files.readAllBytes(BACKUP);

        ParserFuzzer.bytes(
                getClass(),
                Arrays.copyOf(good, good.length - FOOTER_BYTES),
                CorruptSnapshotException.class,
                content -> {
                    ByteBuffer sealed = ByteBuffer.allocate(content.length + FOOTER_BYTES)
                            .put(content)
                            .putLong(content.length);
                    sealed.put(MessageDigest.getInstance("SHA-256")
                            .digest(Arrays.copyOf(sealed.array(), sealed.position())));
                    sealed.put(good, 0, Long.BYTES);
                    BackupFile.read(Files.write(directory.resolve("backup"), sealed.array()));
                });
    }
}
