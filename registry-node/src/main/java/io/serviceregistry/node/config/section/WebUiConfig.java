package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.ServerUrl;
import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TypedConfigReader;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The settings of the web UI.
 *
 * @param origins the additional origins whose pages may use the node, such as that of a load balancer, formatted like an {@code Origin}
 *     header: in lower case and without a default port
 */
public record WebUiConfig(List<String> origins, Optional<OidcConfig> oidc) {
    public static final String ORIGINS = "ui.origins";
    public static final WebUiConfig DEFAULT = new WebUiConfig(List.of(), Optional.empty());

    public WebUiConfig {
        origins = origins.stream().map(WebUiConfig::normalize).toList();
    }

    private static String normalize(String text) {
        ServerUrl url;
        try {
            url = ServerUrl.parse(ORIGINS, text);
        } catch (ConfigException e) {
            throw invalid(text);
        }
        if (!url.path().isEmpty() || text.contains("@")) {
            throw invalid(text);
        }
        return url.toString().toLowerCase(Locale.ROOT).replaceFirst(url.https() ? ":443$" : ":80$", "");
    }

    private static ConfigException invalid(String text) {
        return new ConfigException(
                ORIGINS,
                text.contains("@") ? "a URL with credentials" : text,
                "http[s]://host[:port] without a path or wildcard, such as https://registry.example.com");
    }

    public static WebUiConfig read(TypedConfigReader values) {
        SettingsSection section = values.section("ui", "Web UI", "");
        List<String> origins = section.list(ORIGINS, "", """
                Origins of [load balancers](../guides/web-ui.md#use-the-ui-behind-a-load-balancer) at which people open the web UI,
                such as `[https://registry.example.com]`. IP addresses, `localhost` and the host names of members need no entry. Any page at
                a listed origin can send changes.""");
        return new WebUiConfig(origins, OidcConfig.read(section, values));
    }
}
