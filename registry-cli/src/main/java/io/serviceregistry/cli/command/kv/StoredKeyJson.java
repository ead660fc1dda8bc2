package io.serviceregistry.cli.command.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.client.kv.StoredKey;
import java.util.Arrays;

/** Builds the JSON output of a key. */
final class StoredKeyJson {
    private StoredKeyJson() {}

    /** Returns a key with its value in Base64, and also as {@code text} if the value is valid UTF-8. */
    static ObjectNode of(StoredKey entry) {
        String text = entry.text();
        return ConsulExportFile.toJson(entry)
                .put("text", Arrays.equals(text.getBytes(UTF_8), entry.value()) ? text : null)
                .put("created_revision", entry.createdRevision())
                .put("modified_revision", entry.modifiedRevision())
                .put("session_id", entry.sessionId() == 0 ? null : entry.sessionId());
    }
}
