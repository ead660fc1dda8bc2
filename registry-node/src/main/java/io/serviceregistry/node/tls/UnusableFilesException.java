package io.serviceregistry.node.tls;

import io.serviceregistry.node.config.Quoted;
import java.nio.file.Path;

/** The files of TLS cannot be used. The message is one line with key, file and rule, and has nothing of a private key. */
final class UnusableFilesException extends Exception {
    private static final long serialVersionUID = 1L;

    UnusableFilesException(String key, Path file, String what) {
        super(Quoted.message(key + ": " + file + ' ' + what));
    }
}
