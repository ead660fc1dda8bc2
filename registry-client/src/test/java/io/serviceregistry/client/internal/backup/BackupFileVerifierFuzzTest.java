package io.serviceregistry.client.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.ParserFuzzer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A fuzzed backup is either summarized or reported as damaged, even if its digest matches the corrupt content. */
class BackupFileVerifierFuzzTest {
    private static final Path BACKUP = Path.of("../registry-node/src/test/resources/released/bcf0713/registry.backup");
    private static final int PREFIX_BYTES = 16;
    private static final int FOOTER_BYTES = Long.BYTES + 32 + Long.BYTES;

    @TempDir
    private Path directory;

    @Test
    void acceptsOnlyTheUnmodifiedFile() throws IOException {
        byte[] good = Files.readAllBytes(BACKUP);

        ParserFuzzer.bytes(getClass(), good, BackupDamagedException.class, bytes -> {
            verify(bytes);
            assertThat(bytes).isEqualTo(good);
        });
    }

    @Test
    void handlesCorruptHeadersWithAValidDigest() throws IOException {
        byte[] good = Files.readAllBytes(BACKUP);
        int headerEnd = PREFIX_BYTES + ByteBuffer.wrap(good).getInt(PREFIX_BYTES - Integer.BYTES);

        ParserFuzzer.bytes(getClass(), Arrays.copyOf(good, headerEnd), BackupDamagedException.class, content -> {
            ByteBuffer sealed = ByteBuffer.allocate(content.length + FOOTER_BYTES)
                    .put(content)
                    .putLong(content.length);
            sealed.put(MessageDigest.getInstance("SHA-256").digest(Arrays.copyOf(sealed.array(), sealed.position())));
            verify(sealed.put(good, 0, Long.BYTES).array());
        });
    }

    private void verify(byte[] bytes) throws IOException {
        BackupFileVerifier.verify(Files.write(directory.resolve("backup"), bytes), progress -> {});
    }
}
