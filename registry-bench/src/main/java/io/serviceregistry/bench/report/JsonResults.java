package io.serviceregistry.bench.report;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Writes benchmark results as JSON. */
public final class JsonResults {
    private static final ObjectMapper MAPPER = new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);

    private JsonResults() {}

    /** Returns a record, list or map as indented JSON. */
    public static String text(Object value) {
        try {
            return MAPPER.writeValueAsString(value) + '\n';
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes a value to a temporary file and renames it, so that a crash of this process leaves no partial result. Does not fsync. */
    public static void write(Path file, Object value) {
        try {
            Path partial = file.resolveSibling(file.getFileName() + ".partial");
            Files.writeString(partial, text(value));
            Files.move(partial, file, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
