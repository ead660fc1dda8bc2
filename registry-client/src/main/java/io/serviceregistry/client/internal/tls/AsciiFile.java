package io.serviceregistry.client.internal.tls;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * A file of credentials, as editors and shells leave it. No message quotes its content.
 *
 * @param role what it is for, in messages
 * @param path where it is
 * @param expected what it should hold, in messages
 */
public record AsciiFile(String role, Path path, String expected) {
    private static final int MAX_BYTES = 4 << 20; // all public roots together have a quarter of a megabyte
    private static final String BYTE_ORDER_MARK = "^(\\xEF\\xBB\\xBF|\\xFF\\xFE|\\xFE\\xFF)";

    /** What counts is ASCII, and so is UTF-16 without its zeros: also where PowerShell has appended it to UTF-8. */
    public String text() {
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw wrong("has more than " + MAX_BYTES + " bytes");
            }
            return new String(bytes, StandardCharsets.ISO_8859_1)
                    .replace("\0", "")
                    .replaceFirst(BYTE_ORDER_MARK, "");
        } catch (NoSuchFileException e) {
            throw wrong("is not there");
        } catch (AccessDeniedException e) {
            throw wrong("may not be read by this user");
        } catch (IOException e) {
            throw wrong("cannot be read: " + e.getMessage());
        }
    }

    /** Says what is wrong with it. */
    public IllegalArgumentException wrong(String what) {
        return new IllegalArgumentException(role + ": " + path + ' ' + what + " (expected: " + expected + ')');
    }
}
