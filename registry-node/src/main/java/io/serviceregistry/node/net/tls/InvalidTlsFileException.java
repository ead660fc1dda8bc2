package io.serviceregistry.node.net.tls;

import io.serviceregistry.node.config.value.MessageEscaper;
import java.nio.file.Path;

/**
 * Thrown if a certificate, key or CA file cannot be used. The one-line message includes the configuration key, the path and the problem,
 * and never any part of a private key.
 */
final class InvalidTlsFileException extends Exception {
    InvalidTlsFileException(String key, Path file, String problem) {
        super(MessageEscaper.escapeMessage(key + ": " + file + ' ' + problem));
    }
}
