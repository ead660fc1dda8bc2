package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.ConfigException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Authentication and access control settings of a node.
 *
 * @param enforced true if the node enforces access control from its first request, and enables it for the whole cluster when it is the leader
 * @param operators the file of the operator tokens, which have all permissions on this node
 */
public record AuthConfig(boolean enforced, Optional<Path> operators, Optional<JwtConfig> jwt) {
    public static final String MODE = "auth.mode";
    public static final String OPERATORS = "auth.operators";

    public AuthConfig {
        if (enforced && operators.isEmpty()) {
            throw new ConfigException(
                    OPERATORS,
                    OPERATORS + " is missing, and auth.mode is closed: every request would be rejected (create the file"
                            + " with registryctl token new)");
        }
    }

    public static AuthConfig read(TypedConfigReader values) {
        String mode = values.text(MODE);
        if (!mode.equalsIgnoreCase("open") && !mode.equalsIgnoreCase("closed")) {
            throw new ConfigException(MODE, mode, "open or closed");
        }
        return new AuthConfig(mode.equalsIgnoreCase("closed"), values.findFile(OPERATORS), JwtConfig.read(values));
    }
}
