package io.serviceregistry.node.protocol.consul.model;

import io.serviceregistry.node.api.error.FieldValidationException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Restates the validation errors of an instance in terms of the Consul registration that it was built from. The registry's field paths,
 * encoded names and generated endpoints mean nothing to a Consul client.
 */
public final class ConsulFieldErrors {
    private static final Pattern PROBE_FIELD = Pattern.compile("checks\\[(\\d+)]\\.probe\\.(\\w+).*");
    private static final String TARGET = "check HTTP, TCP or GRPC";

    private ConsulFieldErrors() {}

    /**
     * Returns the Consul error for an invalid registration.
     *
     * @param nameField the field of the request that contains the service name, or {@code Node} if the registration stores a node
     */
    public static ConsulApiException of(FieldValidationException invalid, ConsulRegistration given, String nameField) {
        String path = invalid.field().replaceFirst("^instance\\.", "");
        return path.equals("origin.document")
                ? ConsulApiException.of(invalid)
                : ConsulApiException.invalid(
                        "Invalid " + restate(path, invalid, given, nameField).getMessage());
    }

    private static FieldValidationException restate(
            String path, FieldValidationException invalid, ConsulRegistration given, String nameField) {
        Matcher probe = PROBE_FIELD.matcher(path);
        if (probe.matches()) {
            return invalid.withField(
                    "check " + probeField(probe.group(2), given.checks().get(Integer.parseInt(probe.group(1)))));
        }
        if (path.startsWith("checks") && invalid.value().endsWith(" bytes")) {
            return FieldValidationException.describing(
                    "check Header, HTTP or GRPC",
                    invalid.value(),
                    "at most 8192 bytes of headers and paths in all checks of the service");
        }
        return switch (path.replaceFirst("\\[[1-9]\\d*].*", "[]")) {
            case "key.service" ->
                new FieldValidationException(
                        nameField,
                        given.name(),
                        "at most 255 characters, where each one other than A-Z a-z 0-9 . _ - counts as 7");
            case "key.instance_id" ->
                nameField.equals("Node")
                        ? new FieldValidationException(
                                nameField,
                                given.node().name(),
                                "at most 250 bytes, where a space, slash, percent sign or non-ASCII byte counts as 3")
                        : new FieldValidationException(
                                "ID",
                                given.service().id(),
                                "at most 254 bytes together with the node name, where a space, percent sign or non-ASCII"
                                        + " byte counts as 3; the default ID is the service name");
            case "endpoints[0].uri" ->
                new FieldValidationException(
                        "Address",
                        given.service().address().isEmpty()
                                ? given.node().address()
                                : given.service().address(),
                        "the name or IP address of one host, and no port above 65535");
            case "endpoints[]" -> invalid.withField(TARGET);
            case "endpoints" ->
                FieldValidationException.describing(
                        "Checks",
                        "too many",
                        "at most 15 HTTP, TCP or GRPC checks with another scheme, host or port than the service");
            case "checks" -> invalid.withField("Checks");
            case "metadata", "metadata.key", "metadata.value" -> invalid.withMapField("Meta");
            default -> invalid.withField("service");
        };
    }

    private static String probeField(String name, ConsulCheckDefinition check) {
        return switch (name) {
            case "method" -> "Method";
            case "headers" -> "Header";
            default -> check.label().type().toUpperCase(Locale.ROOT); // the field with the URL or address
        };
    }
}
