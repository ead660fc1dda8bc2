package io.serviceregistry.cli.command.option;

import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.OverrideRequest;
import io.serviceregistry.client.OverrideScope;
import io.serviceregistry.client.WeightOverrideRequest;
import io.serviceregistry.client.WeightScope;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that specify the reason, owner and lifetime of an override. */
public final class OverrideOptions {
    @Option(names = "--reason", paramLabel = "TEXT", description = "Free-form reason for the override.")
    private String reason = "";

    @Option(
            names = "--owner",
            paramLabel = "NAME",
            description = "Person responsible for the override. Informational only. Default: $USER.")
    private @Nullable String owner;

    @Option(
            names = {"--for", "--expires"},
            paramLabel = "DURATION",
            description = "Time until the override expires. Default: never.")
    private @Nullable Duration expires;

    public OverrideRequest request(OverrideScope scope, EffectiveStatus status, CliInvocationContext session) {
        return new OverrideRequest(scope, status, reason, owner != null ? owner : session.userName(), expires);
    }

    public WeightOverrideRequest request(WeightScope scope, int weight, CliInvocationContext session) {
        return new WeightOverrideRequest(scope, weight, reason, owner != null ? owner : session.userName(), expires);
    }
}
