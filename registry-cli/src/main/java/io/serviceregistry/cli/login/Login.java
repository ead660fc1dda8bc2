package io.serviceregistry.cli.login;

import io.serviceregistry.proto.v1.SignOnProvider;
import java.nio.file.Path;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The result of {@code registryctl login}. It keeps the provider's settings, so that no node can later redirect the refresh token.
 *
 * @param providerCa the roots that verify the provider, or null for the JVM's trust store
 */
public record Login(
        LoginTarget target,
        SignOnProvider provider,
        @Nullable Path providerCa,
        Instant signedInAt,
        LoginTokens tokens) {

    Login withTokens(LoginTokens renewed) {
        return new Login(target, provider, providerCa, signedInAt, renewed);
    }
}
