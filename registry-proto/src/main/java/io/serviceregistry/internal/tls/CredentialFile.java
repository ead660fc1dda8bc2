package io.serviceregistry.internal.tls;

import io.serviceregistry.internal.file.InvalidTextException;
import io.serviceregistry.internal.file.TextFileReader;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * A token, key or certificate file. Error messages never quote its content.
 *
 * @param role the purpose of the file, for error messages
 * @param expected a description of the expected content, for error messages
 */
public record CredentialFile(String role, Path path, String expected) {
    /** Returns the content of the file, or throws {@link IllegalArgumentException}. */
    public String text() {
        try {
            return TextFileReader.read(path);
        } catch (InvalidTextException e) {
            throw invalid("cannot be read: " + e.problem());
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
