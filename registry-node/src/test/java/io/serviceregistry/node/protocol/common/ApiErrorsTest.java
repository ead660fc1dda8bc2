package io.serviceregistry.node.protocol.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.proto.v1.ErrorReason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ApiErrorsTest {
    private static final Set<ErrorReason> SENT =
            EnumSet.complementOf(EnumSet.of(ErrorReason.ERROR_REASON_UNSPECIFIED, ErrorReason.UNRECOGNIZED));

    @Test
    void everyReasonIsInTheDocumentationWithItsCode() throws IOException {
        List<String> page = Files.readAllLines(Path.of("../docs/reference/errors.md"));
        assertThat(SENT)
                .allSatisfy(reason -> assertThat(page)
                        .as(ApiErrors.name(reason))
                        .anyMatch(line -> line.startsWith("| `" + ApiErrors.name(reason) + "` | `"
                                + ApiErrors.statusMapping(reason).code() + "` |")));
    }
}
