package io.serviceregistry.node.testkit;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.api.error.AuthorizationException;
import io.serviceregistry.node.api.error.ClusterNotMirroredException;
import io.serviceregistry.node.api.error.CommandRejectedException;
import io.serviceregistry.node.api.error.FeatureLevelRequiredException;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.error.NotFreshEnoughException;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.api.error.RevisionInFutureException;
import io.serviceregistry.node.api.error.TooManyWaitingReadsException;
import io.serviceregistry.node.api.error.WrongClusterException;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.command.ExceededLimit;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.error.ApiException;
import io.serviceregistry.node.net.limits.RequestMemoryException;
import io.serviceregistry.node.replication.IndeterminateOutcomeException;
import io.serviceregistry.node.replication.MembershipRejectedException;
import io.serviceregistry.node.replication.NoQuorumException;
import io.serviceregistry.node.replication.NotProposedException;
import io.serviceregistry.node.watch.WatchTooSlowException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Exceptions that together have every error reason. */
public final class ErrorSamples {
    private static final CommandPosition POSITION = new CommandPosition(17, 23, 4, 1_000);

    private ErrorSamples() {}

    /** Returns one example of each exception that API operations throw. */
    public static List<Throwable> all() {
        List<Throwable> failures = new ArrayList<>(List.of(
                new FieldValidationException("service", "", "1..255 bytes"),
                new ApiException(
                        ErrorCode.INVALID_PAGE_TOKEN,
                        "invalid page token: not issued by this registry for this namespace"),
                new ApiException(
                        ErrorCode.KV_DISABLED, "the key-value store is disabled: set kv.enabled: true on every node"),
                new ApiException(ErrorCode.MEMBER_NOT_FOUND, "node_id n9: no such member"),
                new MembershipRejectedException("n1 is the only member"),
                new ApiException(
                        ErrorCode.INSTANCE_NOT_FOUND, "no instance " + InstanceKey.of("default", "payments", "i-1")),
                new NotFreshEnoughException("too old"),
                new TooManyWaitingReadsException(5),
                new ApiException(ErrorCode.TOO_MANY_WATCHES, "5 watches are open on this node already", 5),
                new WatchTooSlowException(5),
                new RevisionInFutureException(6, 5),
                new NoQuorumException("no quorum"),
                new IndeterminateOutcomeException("the leader did not answer"),
                ClusterNotMirroredException.unknownCluster("west"),
                ClusterNotMirroredException.unknownNamespace("west", "shop"),
                new WrongClusterException("shop", RemoteSamples.WEST, true),
                new ApiException(
                        ErrorCode.NAMESPACE_IN_USE,
                        "the namespace shop has instances, status overrides, sessions or keys in this cluster; remove them first",
                        Map.of("namespace", "shop")),
                new ApiException(
                        ErrorCode.REMOTE_CHECK_FAILED,
                        "cannot read from the cluster west: another CA",
                        Map.of("cause", "TLS")),
                new WrongClusterException("shop", RemoteSamples.WEST, false),
                new FeatureLevelRequiredException(14, 13),
                new RequestMemoryException(5),
                AuthorizationException.missingPermission(CallerIdentity.anonymous("127.0.0.1"), "DISCOVER on shop"),
                AuthorizationException.permissionsChanged(CallerIdentity.anonymous("127.0.0.1")),
                new IllegalStateException("a bug")));
        for (RejectionReason rejection : RejectionReason.values()) {
            failures.add(new CommandRejectedException(POSITION, rejection, 1));
        }
        for (ExceededLimit limit : ExceededLimit.values()) {
            var full = new CommandOutcome.Rejected(RejectionReason.REGISTRY_FULL, 2_048, limit);
            failures.add(new CommandRejectedException(POSITION, full, "; the largest is shop"));
        }
        failures.add(new CommandRejectedException(POSITION, RejectionReason.LAST_HEALTHY_INSTANCE, 2));
        for (NotProposedException.Reason reason : NotProposedException.Reason.values()) {
            failures.add(new NotProposedException(reason));
        }
        for (NotServingException.Reason reason : NotServingException.Reason.values()) {
            failures.add(new NotServingException(reason, "not now"));
        }
        return failures;
    }
}
