package io.serviceregistry.client;

import io.serviceregistry.node.testkit.JavaSignatures;
import io.serviceregistry.node.testkit.ReleasedNames;
import org.junit.jupiter.api.Test;

/** Verifies that applications written against a released client library still compile and run with the current one. */
class ReleasedApiTest {
    @Test
    void keepsAllReleasedSignatures() {
        ReleasedNames.assertKeptApi(
                "client-api.txt",
                JavaSignatures.of(
                        "io.serviceregistry.client",
                        type -> !type.getPackageName().contains(".internal")));
    }
}
