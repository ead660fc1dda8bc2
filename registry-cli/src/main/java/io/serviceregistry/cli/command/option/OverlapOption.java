package io.serviceregistry.cli.command.option;

import io.serviceregistry.cli.output.HumanDuration;
import io.serviceregistry.client.internal.admin.Token;
import io.serviceregistry.proto.v1.RotateTokenRequest;
import java.time.Duration;
import picocli.CommandLine.Option;

/** The option that sets how long the previous secrets of a rotated token stay valid. */
public final class OverlapOption {
    @Option(
            names = "--overlap",
            paramLabel = "DURATION",
            description =
                    "Time for which the token's previous secrets stay valid at most. 0 revokes them at once. Default: 24h.")
    private Duration overlap = Duration.ofHours(24);

    /** Returns the request that makes a token's secret the current one. */
    public RotateTokenRequest.Builder request(Token token) {
        return RotateTokenRequest.newBuilder()
                .setWho(token.who())
                .setTokenHash(token.hash())
                .setOverlapMillis(overlap.toMillis());
    }

    /** Returns the sentence that confirms a rotation. */
    public String describe(Token token) {
        return "Rotated " + token.who() + ". The previous secret "
                + (overlap.isZero() ? "is revoked." : "expires in " + HumanDuration.format(overlap) + '.');
    }
}
