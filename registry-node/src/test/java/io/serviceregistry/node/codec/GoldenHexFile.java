package io.serviceregistry.node.codec;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;

/**
 * A golden file that stores bytes as hexadecimal text in titled sections, so that a diff shows which section changed. It is written only
 * with {@code -Dgolden.write=true}.
 */
final class GoldenHexFile {
    private static final int BYTES_PER_LINE = 48;

    private final String name;
    private final StringBuilder text = new StringBuilder();

    GoldenHexFile(String name) {
        this.name = name;
    }

    /** Appends a section of bytes with a human-readable title. */
    GoldenHexFile add(String title, byte[] part) {
        text.append("# ").append(title).append('\n');
        for (int from = 0; from < part.length; from += BYTES_PER_LINE) {
            int to = Math.min(part.length, from + BYTES_PER_LINE);
            text.append(HexFormat.of().formatHex(part, from, to)).append('\n');
        }
        return this;
    }

    /** Returns the text built from the added sections. */
    String text() {
        return text.toString();
    }

    /** Returns the text of the stored golden file, overwriting it first if {@code -Dgolden.write=true} is set. */
    String golden() {
        if (Boolean.getBoolean("golden.write")) {
            Path file = Path.of("src/test/resources/golden", name);
            try {
                Files.createDirectories(file.getParent());
                Files.writeString(file, text);
                return Files.readString(file);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        try (InputStream in = GoldenHexFile.class.getResourceAsStream("/golden/" + name)) {
            if (in == null) {
                throw new IllegalStateException("golden/" + name + " is missing");
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the bytes of the stored golden file. */
    byte[] goldenBytes() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        golden().lines()
                .filter(line -> !line.startsWith("#"))
                .forEach(line -> bytes.writeBytes(HexFormat.of().parseHex(line)));
        return bytes.toByteArray();
    }
}
