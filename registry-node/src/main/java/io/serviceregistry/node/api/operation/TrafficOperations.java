package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.error.FeatureLevelRequiredException;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.request.AdmittedRequest;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.validation.FieldValidator;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.catalog.command.ShiftTraffic;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.traffic.DrainPreview;
import io.serviceregistry.node.traffic.ShiftPreview;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** API operations that preview an override, and then set it. Thread-safe and non-blocking. They fail like a read or like a write. */
public final class TrafficOperations {
    /** The default lifetime of a host's override. It outlasts a maintenance, but must not pass to a later machine with the same address. */
    private static final Duration HOST_LIFETIME = Duration.ofHours(4);

    /**
     * The effect of an override on a view.
     *
     * @param position the position of the write, or null after a dry run
     */
    public record Result<P>(
            AuthorizedReadView from, P preview, @Nullable CommandPosition position) {}

    private final AuthorizedCatalogReader reads;
    private final ApiCommandSubmitter submissions;
    private final Executor scans;

    /** @param scans computes the previews, which would delay other calls on a shared thread */
    public TrafficOperations(
            ConsistentViewProvider consistency,
            AdmissionControl admission,
            ApiCommandSubmitter submissions,
            Executor scans) {
        this.reads = new AuthorizedCatalogReader(consistency, admission);
        this.submissions = submissions;
        this.scans = scans;
    }

    /** Returns the lifetime of a status override whose request names none. */
    public static long defaultLifetimeMillis(OverrideScope scope) {
        return scope.findHost().isPresent() ? HOST_LIFETIME.toMillis() : StatusOverride.NEVER;
    }

    /** Sets a status override, whose scope and status have been validated. */
    public CompletableFuture<Result<DrainPreview>> drain(
            ApiCaller caller, @Nullable RequestId request, SetOverride command, boolean dryRun) {
        check(request, command.reason(), command.owner(), command.expiresAfterMillis());
        return read(caller, command)
                .thenComposeAsync(
                        from -> {
                            DrainPreview preview = DrainPreview.of(
                                    from.view(),
                                    command.toOverride(from.view().image().timeMillis()),
                                    from.permissions()::canSeeIncidents,
                                    from.permissions()::canDiscover);
                            return write(caller, request, dryRun ? null : command, from, preview);
                        },
                        scans);
    }

    /** Sets a weight override, whose scope and weight have been validated. Derives the weight of a share. */
    public CompletableFuture<Result<ShiftPreview>> shift(
            ApiCaller caller, @Nullable RequestId request, ShiftTraffic command, boolean dryRun) {
        check(request, command.reason(), command.owner(), command.expiresAfterMillis());
        WeightScope scope = command.scope();
        if (command.share() != null && scope.instanceId().isEmpty() && !scope.hasSelector()) {
            throw new FieldValidationException("selector", "", "a selector or an instance for a share");
        }
        return read(caller, command)
                .thenComposeAsync(
                        from -> {
                            var image = from.view().image();
                            ShiftPreview preview = ShiftPreview.of(
                                    from.view(),
                                    command.appliedTo(image.weightOverrides().get(scope), image.timeMillis()),
                                    from.permissions());
                            return write(
                                    caller,
                                    request,
                                    dryRun ? null : command.withWeightOf(preview.override()),
                                    from,
                                    preview);
                        },
                        scans);
    }

    private static void check(
            @Nullable RequestId request, @Nullable String reason, String owner, @Nullable Long lifetimeMillis) {
        if (request != null) {
            InstanceValidator.request("request_id", request);
        }
        FieldValidator.text("reason", reason == null ? "" : reason, AdminOperations.MAX_REASON_BYTES);
        FieldValidator.text("owner", owner, AdminOperations.MAX_OWNER_BYTES);
        FieldValidator.number(
                "expires_after_millis",
                lifetimeMillis == null ? 0 : lifetimeMillis,
                0,
                AdminOperations.MAX_OVERRIDE_MILLIS);
    }

    /** A dry run fails too if the feature level is too low for the write. Its denial is audited, because a client stops there. */
    private CompletableFuture<AuthorizedReadView> read(ApiCaller caller, Command command) {
        AdmittedRequest ticket = reads.admission()
                .admit(caller, ApiRequestKind.READ, Objects.requireNonNull(command.requiredPermission()));
        return reads.admission()
                .audit(ticket, () -> AuditRecorder.describe(command))
                .trackDenial(reads.view(ticket, ReadConsistencyParameters.LINEARIZABLE))
                .thenApply(from -> {
                    if (command.requiredLevel() > from.view().featureLevel()) {
                        throw new FeatureLevelRequiredException(
                                command.requiredLevel(), from.view().featureLevel());
                    }
                    return from;
                });
    }

    private <P> CompletableFuture<Result<P>> write(
            ApiCaller caller,
            @Nullable RequestId request,
            @Nullable Command command,
            AuthorizedReadView from,
            P preview) {
        return command == null
                ? CompletableFuture.completedFuture(new Result<>(from, preview, null))
                : submissions
                        .submit(caller, ApiRequestKind.OVERRULE, WritePriority.LEAVE, request, command)
                        .thenApply(result -> new Result<>(from, preview, result.position()));
    }
}
