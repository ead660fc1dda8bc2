package io.serviceregistry.node.protocol.xds;

import io.serviceregistry.node.api.error.FieldValidationException;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The settings in the {@code node.metadata} of an Envoy, which shape the clusters that it gets.
 *
 * @param options the options with which a wildcard names the endpoints of each service, such as {@code ~near~failover}, or empty
 * @param failover true if the options include {@code ~failover}, so that a wildcard also lists the services of other clusters
 */
record EnvoySettings(String options, boolean failover, Optional<EnvoyInstanceTls> tls) {
    /** The settings of a bootstrap file without any, and of every other client. */
    static final EnvoySettings NONE = new EnvoySettings("", false, Optional.empty());

    /** Parses the values of a {@code node.metadata}, or throws {@link FieldValidationException} if one is invalid. */
    static EnvoySettings parse(UnaryOperator<String> metadata) {
        String options = metadata.apply("wildcard_options");
        XdsResourceName example = findExample(options)
                .filter(name -> name.service().service().equals("s"))
                .filter(name -> !options.contains("~ns=") && name.cluster().isEmpty())
                .orElseThrow(() -> new FieldValidationException(
                        "node.metadata.wildcard_options",
                        options,
                        "[~endpoint=NAME][~near[=MIN]][~failover][~plaintext]"));
        Optional<EnvoyInstanceTls> tls = Optional.of(metadata.apply("instance_name"))
                .filter(name -> !name.isEmpty())
                .map(name -> new EnvoyInstanceTls(name, metadata.apply("instance_ca_sds")));
        return new EnvoySettings(options, example.failover(), tls);
    }

    /** Returns the name of the endpoint list of a wildcard's cluster. */
    String endpointsOf(String service) {
        return service + options;
    }

    /** Returns true if a wildcard's cluster may have this endpoint list. */
    boolean isOfWildcard(XdsResourceName name) {
        return name.text().equals(endpointsOf(name.service().service()));
    }

    /** Returns a text that differs for different settings, whatever a client has put into them. */
    String cacheKey() {
        return tls.map(used ->
                        options + ' ' + used.namePattern().length() + ' ' + used.namePattern() + used.secretFile())
                .orElse(options);
    }

    private static Optional<XdsResourceName> findExample(String options) {
        try {
            return Optional.of(XdsResourceName.parse("s" + options, "default"));
        } catch (FieldValidationException e) {
            return Optional.empty();
        }
    }
}
