package io.serviceregistry.cli.outcome;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.serviceregistry.cli.certs.CertsException;
import io.serviceregistry.cli.compose.ComposeException;
import io.serviceregistry.cli.local.LocalClusterException;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.text.SecretRedactor;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.Outcome;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.internal.ErrorCode;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The error output of a failed command, printable as one line or as a JSON object, and its exit code.
 *
 * @param exitCode the exit code of the process
 * @param reason the stable error code, from the server or from {@code registryctl}
 * @param message a human-readable line
 * @param details further details, such as the invalid field, its value and the violated rule
 */
public record CliErrorReport(CliExitCode exitCode, String reason, String message, Map<String, String> details) {
    /** Redacts the message and the details, because they may quote an invalid argument that contains a token or a password. */
    public CliErrorReport {
        message = SecretRedactor.message(message);
        details = new TreeMap<>(details);
        details.replaceAll((name, value) -> SecretRedactor.message(value));
    }

    public static CliErrorReport of(Throwable thrown) {
        if (thrown instanceof RegistryException failure) {
            return new CliErrorReport(
                    exitCode(failure),
                    failure.reason().name(),
                    withHint(failure),
                    new TreeMap<>(failure.details().metadata()));
        }
        if (thrown instanceof CliException cli) {
            return new CliErrorReport(cli.exitCode(), cli.reason(), oneLine(cli), Map.of());
        }
        if (thrown instanceof IllegalArgumentException invalid) {
            return usage(Objects.requireNonNullElse(
                    invalid.getMessage(), invalid.toString())); // an argument that the client library rejected
        }
        if (thrown instanceof ComposeException compose) {
            return new CliErrorReport(CliExitCode.FAILED, "COMPOSE", oneLine(compose), Map.of());
        }
        if (thrown instanceof CertsException certs) {
            return new CliErrorReport(CliExitCode.FAILED, "CERTS", firstLine(certs), Map.of());
        }
        if (thrown instanceof LocalClusterException local) {
            return new CliErrorReport(CliExitCode.FAILED, "LOCAL_CLUSTER", oneLine(local), Map.of());
        }
        return new CliErrorReport(
                CliExitCode.FAILED, "UNEXPECTED", thrown.getClass().getSimpleName() + ": " + oneLine(thrown), Map.of());
    }

    public static CliErrorReport usage(String message) {
        return new CliErrorReport(CliExitCode.USAGE, "USAGE", message, Map.of());
    }

    /** Returns the error as one human-readable line. */
    public String line() {
        return "registryctl: " + TerminalEscaper.escape(message);
    }

    /** Returns {@code {"error":{"reason":...,"message":...,"exit_code":...}}}, plus details such as {@code field} if known. */
    public ObjectNode json() {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        ObjectNode error = json.putObject("error");
        error.put("reason", reason);
        error.put("message", message);
        error.put("exit_code", exitCode.number());
        details.forEach((name, value) -> error.putIfAbsent(name, TextNode.valueOf(value)));
        return json;
    }

    private static CliExitCode exitCode(RegistryException failure) {
        if (failure.outcome() == Outcome.INDETERMINATE) {
            return CliExitCode.INDETERMINATE;
        }
        return switch (failure.reason()) {
            // The table suggests another exit code for these reasons.
            case LEASE_REPLACED -> CliExitCode.FENCED;
            case PROBE_REFUSED -> CliExitCode.USAGE;
            case NAMESPACE_NOT_MIRRORED -> CliExitCode.NOT_FOUND;
            case REQUEST_ID_REUSED, INTERNAL -> CliExitCode.FAILED;
            // Only the client library reports these, so the table lacks them.
            case UNREACHABLE -> CliExitCode.UNAVAILABLE;
            case CANCELLED, UNRECOGNIZED -> CliExitCode.FAILED;
            default -> exitCode(ErrorCode.valueOf(failure.reason().name()));
        };
    }

    private static CliExitCode exitCode(ErrorCode code) {
        if (code.outcome() == ErrorCode.Outcome.INDETERMINATE) {
            return CliExitCode.INDETERMINATE;
        }
        if (code.retry() != ErrorCode.Retry.NEVER) {
            return CliExitCode.UNAVAILABLE;
        }
        return switch (code.status()) {
            case INVALID_ARGUMENT, OUT_OF_RANGE -> CliExitCode.USAGE;
            case NOT_FOUND -> CliExitCode.NOT_FOUND;
            case UNAUTHENTICATED, PERMISSION_DENIED -> CliExitCode.REFUSED;
            default -> CliExitCode.FAILED;
        };
    }

    /** Returns the message with a hint at the option that may fix the error. {@code --timeout} is suggested only if no response arrived. */
    private static String withHint(RegistryException failure) {
        String line = oneLine(failure);
        if (failure.reason() == ErrorReason.UNAUTHENTICATED) {
            return line
                    + "; provide a token with --token-file, REGISTRY_TOKEN_FILE or REGISTRY_TOKEN, or sign in with 'registryctl login'";
        }
        if (failure.reason() == ErrorReason.WRONG_CLUSTER && line.contains("the token is only for this cluster")) {
            return line + "; run 'registryctl login' and this command with that --address";
        }
        if (line.contains("requires TLS") && failure.reason() != ErrorReason.REMOTE_CHECK_FAILED) {
            return line + "; provide the CA file with --ca or REGISTRY_CA";
        }
        return line.contains("no response within ") ? line + "; --timeout sets how long to wait" : line;
    }

    /** Returns the first line of the message, followed by the root cause if that is an I/O error. */
    private static String oneLine(Throwable thrown) {
        String message = firstLine(thrown);
        Throwable cause = thrown;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause instanceof IOException && !message.contains(firstLine(cause))
                ? message + " (" + firstLine(cause) + ')'
                : message;
    }

    /** Returns the first line of the message. A carriage return does not end the line, because it may be part of a value from Windows. */
    private static String firstLine(Throwable thrown) {
        String message = thrown.getMessage();
        return message == null || message.isBlank()
                ? thrown.getClass().getSimpleName()
                : message.strip().split("\n", 2)[0];
    }
}
