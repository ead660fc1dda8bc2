package io.serviceregistry.cli.agent;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.internal.file.StagedFile;
import java.io.CharConversionException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A JSON file in which an agent keeps its state. Only the owner can read it, and no error quotes it, because it may contain tokens and
 * secret headers. It must have only one writer.
 *
 * @param kind the name of the field that identifies this kind of file and holds its format
 */
public record JsonStateFile(Path path, String kind) {
    private static final int FORMAT = 1;
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Returns an object to which the caller adds the state. */
    public ObjectNode newContent() {
        return JSON.createObjectNode().put(kind, FORMAT);
    }

    /** Replaces the file atomically and durably, and removes the temporary file of an interrupted write. */
    public void write(ObjectNode content) throws IOException {
        try (StagedFile staged = StagedFile.createNamed(path, "." + path.getFileName() + ".unfinished")) {
            staged.write(JSON.writeValueAsBytes(content));
            staged.commit();
        }
    }

    /**
     * Returns the content, or empty if the file is empty or not JSON.
     *
     * @throws IOException if the file cannot be read, or is of another kind or format
     */
    public Optional<JsonNode> read() throws IOException {
        JsonNode content;
        try {
            content = JSON.readTree(Files.readAllBytes(path));
        } catch (JsonProcessingException | CharConversionException e) {
            return Optional.empty();
        }
        if (content.isMissingNode()) {
            return Optional.empty();
        }
        if (content.path(kind).asInt() != FORMAT) {
            throw new IOException("not a state file of this agent");
        }
        return Optional.of(content);
    }
}
