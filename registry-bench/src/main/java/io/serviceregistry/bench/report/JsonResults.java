package io.serviceregistry.bench.report;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.serviceregistry.testkit.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Writes benchmark results as JSON. */
public final class JsonResults {
    private static final ObjectMapper MAPPER = new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);

    private JsonResults() {}

    public static String text(Object value) {
        return Unchecked.get(() -> MAPPER.writeValueAsString(value) + '\n');
    }

    /** Writes a value to a temporary file and renames it, so that a crash of this process leaves no partial result. Does not fsync. */
    public static void write(Path file, Object value) {
        Path partial = file.resolveSibling(file.getFileName() + ".partial");
        Unchecked.run(
                () -> Files.move(Files.writeString(partial, text(value)), file, StandardCopyOption.REPLACE_EXISTING));
    }
}
