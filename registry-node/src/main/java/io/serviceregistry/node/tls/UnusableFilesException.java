package io.serviceregistry.node.tls;

import io.serviceregistry.node.config.Quoted;
import java.nio.file.Path;

/**
 * Thrown if a certificate, key or CA file cannot be used. The one-line message includes the configuration key, the path and the problem,
 * and never any part of a private key.
 */
final class UnusableFilesException extends Exception {
    private static final long serialVersionUID = 1L;

    UnusableFilesException(String key, Path file, String what) {
        super(Quoted.message(key + ": " + file + ' ' + what));
    }
}
