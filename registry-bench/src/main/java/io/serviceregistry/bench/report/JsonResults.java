package io.serviceregistry.bench.report;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.serviceregistry.internal.file.FileMode;
import io.serviceregistry.internal.file.StagedFile;
import io.serviceregistry.testkit.Unchecked;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Writes benchmark results as JSON. */
public final class JsonResults {
    private static final ObjectMapper MAPPER = new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);

    private JsonResults() {}

    public static String text(Object value) {
        return Unchecked.get(() -> MAPPER.writeValueAsString(value) + '\n');
    }

    /** Writes a value to a temporary file and renames it, so that a crash of this process leaves no partial result. Does not fsync. */
    public static void write(Path file, Object value) {
        byte[] content = text(value).getBytes(StandardCharsets.UTF_8);
        Unchecked.run(() -> StagedFile.replaceWithoutFsync(file, content, FileMode.DEFAULT));
    }
}
