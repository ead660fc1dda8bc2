package io.serviceregistry.internal.tls;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * A token, key or certificate file, in any of the encodings that editors and shells produce. Error messages never quote its content.
 *
 * @param role the purpose of the file, for error messages
 * @param expected a description of the expected content, for error messages
 */
public record CredentialFile(String role, Path path, String expected) {
    private static final int MAX_BYTES = 4 << 20; // all public root CAs together take about 250 KB
    private static final String BYTE_ORDER_MARK = "^(\\xEF\\xBB\\xBF|\\xFF\\xFE|\\xFE\\xFF)";

    /** Reads the file as ASCII. Dropping zero bytes also decodes UTF-16, even if PowerShell has appended it to a UTF-8 file. */
    public String text() {
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw invalid("has more than " + MAX_BYTES + " bytes");
            }
            return new String(bytes, StandardCharsets.ISO_8859_1)
                    .replace("\0", "")
                    .replaceFirst(BYTE_ORDER_MARK, "");
        } catch (NoSuchFileException e) {
            throw invalid("does not exist");
        } catch (AccessDeniedException e) {
            throw invalid("is not readable by this user");
        } catch (IOException e) {
            throw invalid("cannot be read: " + e.getMessage());
        }
    }

    public IllegalArgumentException invalid(String problem) {
        return new IllegalArgumentException(role + ": " + path + ' ' + problem + " (expected: " + expected + ')');
    }
}
