package io.serviceregistry.cli.command.option;

import io.serviceregistry.client.Check;
import io.serviceregistry.client.Probe;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses {@code [NAME=]tcp|http|grpc[@ENDPOINT][:PATH]} into a health check that the cluster runs. The name defaults to the kind. */
final class ProbeOptionParser implements ITypeConverter<Check> {
    private static final Pattern PROBE =
            Pattern.compile("(?:([^=:@]+)=)?(tcp|http|grpc)(?:@([^:]+))?(?::(?!//)(.*))?", Pattern.CASE_INSENSITIVE);

    @Override
    public Check convert(String value) {
        Matcher parts = PROBE.matcher(value.strip());
        if (!parts.matches() || (parts.group(2).equalsIgnoreCase("tcp") && parts.group(4) != null)) {
            throw new TypeConversionException(
                    "'" + value + "' is not a probe (expected: such as tcp, http:/health or ready=grpc@admin:shop.Cart;"
                            + " host, port and TLS are those of the endpoint)");
        }
        String kind = parts.group(2).toLowerCase(Locale.ROOT);
        String path = Objects.requireNonNullElse(parts.group(4), "");
        Probe probe = switch (kind) {
            case "http" -> Probe.http(path);
            case "grpc" -> Probe.grpc(path);
            default -> Probe.tcp();
        };
        return Check.probed(
                Objects.requireNonNullElse(parts.group(1), kind),
                probe.withEndpoint(Objects.requireNonNullElse(parts.group(3), "")));
    }
}
