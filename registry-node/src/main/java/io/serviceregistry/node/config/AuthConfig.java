package io.serviceregistry.node.config;

import java.nio.file.Path;
import java.util.Optional;

/**
 * How a node knows its callers.
 *
 * @param closed true when it asks for rights from its first call on, and closes the registry as its leader
 * @param operators the file of those who may do everything through this node
 */
public record AuthConfig(boolean closed, Optional<Path> operators, Optional<JwtConfig> jwt) {
    public static final String MODE = "auth.mode";
    public static final String OPERATORS = "auth.operators";

    public AuthConfig {
        if (closed && operators.isEmpty()) {
            throw new ConfigException(
                    OPERATORS,
                    OPERATORS
                            + " is missing, and auth.mode is closed: nobody could get in (registryctl token new makes the file)");
        }
    }

    static AuthConfig read(ConfigValues values) {
        String mode = values.text(MODE);
        if (!mode.equalsIgnoreCase("open") && !mode.equalsIgnoreCase("closed")) {
            throw new ConfigException(MODE, mode, "open or closed");
        }
        return new AuthConfig(mode.equalsIgnoreCase("closed"), values.findFile(OPERATORS), JwtConfig.read(values));
    }
}
