package io.serviceregistry.node.protocol.simple;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.validation.ParsedEndpoint;
import io.serviceregistry.node.api.validation.UrlCredentials;
import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.core.catalog.InstanceKey;
import java.util.regex.Pattern;

/**
 * The instance that a request body of the simple HTTP API identifies.
 *
 * <p>The instance id is the address as given, or {@code host:port}, so the same service and address always mean the same instance. It has
 * no credentials, because ids appear in the history and in logs.
 *
 * @param address the address as it appears in the responses to writes, without credentials
 * @param uri the whole address as a URI
 */
record SimpleApiInstanceRef(SimpleApiBodyFormat format, InstanceKey key, String address, String uri) {
    /** The scheme that is stored for an address that was given without one. */
    static final String DEFAULT_SCHEME = "tcp://";

    private static final String ADDRESS_RULE = "a URL such as http://10.0.0.7:8080, or a host and a port such as"
            + " 10.0.0.7:8080, of 1..255 visible ASCII characters";
    private static final String HOST_RULE = "a host name or an IP address";
    private static final Pattern HOST_NAME = Pattern.compile("[A-Za-z0-9._~-]{1,253}");
    private static final Pattern IPV6 = Pattern.compile("[0-9A-Fa-f:.]{2,45}");
    private static final int MAX_ADDRESS = 255;
    private static final int MAX_PORT = 65_535;

    static SimpleApiInstanceRef read(SimpleApiBodyFormat format, LenientJsonObject body) {
        String service = body.text(format.serviceField());
        return format == SimpleApiBodyFormat.NAME_HOST_PORT ? byHost(service, body) : byAddress(format, service, body);
    }

    private static SimpleApiInstanceRef byAddress(SimpleApiBodyFormat format, String service, LenientJsonObject body) {
        String address = body.text(format.addressField());
        String uri = address.contains("://") ? address : DEFAULT_SCHEME + address;
        if (address.length() > MAX_ADDRESS || !ParsedEndpoint.isValid(uri)) {
            throw new FieldValidationException(format.addressField(), ConfigException.redacted(address), ADDRESS_RULE);
        }
        String id = UrlCredentials.remove(address);
        return new SimpleApiInstanceRef(format, InstanceKey.of("", service, id), id, uri);
    }

    private static SimpleApiInstanceRef byHost(String service, LenientJsonObject body) {
        String host = body.text("host");
        long port = body.number("port", 1, MAX_PORT);
        // Strips the brackets of an IPv6 address, so that the id can be used in a path without encoding.
        String bare = host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
        boolean isIpv6 = bare.contains(":") && IPV6.matcher(bare).matches();
        String uri = "http://" + (isIpv6 ? '[' + bare + ']' : bare) + ':' + port;
        if (!(isIpv6 || HOST_NAME.matcher(host).matches()) || !ParsedEndpoint.isValid(uri)) {
            throw new FieldValidationException("host", ConfigException.redacted(host), HOST_RULE);
        }
        return new SimpleApiInstanceRef(
                SimpleApiBodyFormat.NAME_HOST_PORT, InstanceKey.of("", service, bare + ':' + port), uri, uri);
    }
}
