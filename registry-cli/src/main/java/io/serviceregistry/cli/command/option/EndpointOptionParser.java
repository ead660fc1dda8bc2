package io.serviceregistry.cli.command.option;

import io.serviceregistry.client.Endpoint;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;

/**
 * Parses an endpoint of the form {@code URI} or {@code NAME=URI}. The forms are unambiguous, because an equals sign within a URI always
 * follows a colon.
 */
final class EndpointOptionParser implements ITypeConverter<Endpoint> {
    private static final Pattern NAMED = Pattern.compile("([A-Za-z0-9._-]+)=(.+)");

    @Override
    public Endpoint convert(String value) {
        Matcher named = NAMED.matcher(value);
        return named.matches() ? new Endpoint(named.group(1), named.group(2)) : Endpoint.of(value);
    }
}
