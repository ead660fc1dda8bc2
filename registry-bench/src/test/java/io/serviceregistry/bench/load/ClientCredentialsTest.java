package io.serviceregistry.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClientCredentialsTest {
    @Test
    void readsATokenFileWithAByteOrderMark(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("token"), "\uFEFF reg_a_secret\r\n");
        assertThat(ClientCredentials.readToken(file)).isEqualTo("reg_a_secret");
    }

    @Test
    void omitsTheTokenFromErrorsAndToString(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("token"), "reg_a_secret\nreg_b_secret\n");
        assertThatThrownBy(() -> ClientCredentials.readToken(file))
                .hasMessageContaining("one token")
                .hasMessageNotContaining("secret");
        assertThat(ClientCredentials.NONE.withToken("reg_a_secret").toString()).doesNotContain("secret");
    }
}
