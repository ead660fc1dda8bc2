package io.serviceregistry.node.api.error;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.internal.SizeSyntax;
import io.serviceregistry.node.core.access.RotateToken;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.command.ExceededLimit;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.quota.Quota;
import io.serviceregistry.node.error.ApiException;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Thrown if the state machine rejects a write, which every node does identically. The write was not applied, except that its outcome is
 * unknown for {@link RejectionReason#REQUEST_TOO_OLD}.
 */
public final class CommandRejectedException extends ApiException {
    private static final long serialVersionUID = 1L;

    private final transient CommandPosition position;
    private final RejectionReason reason;
    private final long detail;
    private final ExceededLimit limit;
    private final String largestUsers;

    public CommandRejectedException(CommandPosition position, RejectionReason reason, long detail) {
        this(position, new CommandOutcome.Rejected(reason, detail), "");
    }

    public CommandRejectedException(CommandPosition position, CommandOutcome.Rejected rejection, String largestUsers) {
        super(ErrorCode.valueOf(rejection.reason().name()), rejection.reason().name());
        this.position = position;
        this.reason = rejection.reason();
        this.detail = rejection.detail();
        this.limit = rejection.limit();
        this.largestUsers = largestUsers;
    }

    /** Returns the log position of the rejected command. */
    public CommandPosition position() {
        return position;
    }

    public RejectionReason reason() {
        return reason;
    }

    /** Returns a number whose meaning depends on the {@link RejectionReason}, such as the exceeded limit. */
    public long detail() {
        return detail;
    }

    public ExceededLimit limit() {
        return limit;
    }

    /** Returns the end of the error message, which names the largest users of the limit that the caller may see. May be empty. */
    public String largestUsers() {
        return largestUsers;
    }

    @Override
    public String description() {
        if (limit == ExceededLimit.NAMESPACE_SIZE && detail == Quota.CLOSED_BYTES) {
            return "the namespace was deleted, and its quota of 1 byte admits no data: registryctl quota clear opens it again";
        }
        if (hasStaleEtag()) {
            return "if_etag does not match, because the subject has changed since it was read: nothing was changed";
        }
        if (reason == RejectionReason.REGISTRY_FULL) {
            return describeLimit() + largestUsers;
        }
        if (reason == RejectionReason.TOO_MANY_GRANTS && detail == RotateToken.MAX_PREVIOUS_SECRETS) {
            return "the token has reached its limit of " + detail
                    + " previous secrets: revoke them, or wait until one expires";
        }
        return reason == RejectionReason.LAST_HEALTHY_INSTANCE && detail == 1
                ? "the override would leave a service without a healthy instance: see a dry run"
                : reason.message(detail);
    }

    /** Returns the detail, and the log position, which lets a recorded history be checked against the log. */
    @Override
    public Map<String, String> metadata() {
        Map<String, String> metadata = new LinkedHashMap<>();
        metadata.put("revision", Long.toString(position.revision()));
        metadata.put("log_index", Long.toString(position.logIndex()));
        metadata.put("command_index", Integer.toString(position.commandIndex()));
        if (limit != ExceededLimit.IMPLIED) {
            metadata.put("limit_name", limit.name());
        }
        if (!reason.detailKey().isEmpty() && !hasStaleEtag()) {
            metadata.put(reason.detailKey(), Long.toString(detail));
        }
        return metadata;
    }

    private boolean hasStaleEtag() {
        return reason == RejectionReason.CONDITION_FAILED && detail == RejectionReason.STALE_ETAG;
    }

    private String describeLimit() {
        return switch (limit) {
            case IMPLIED -> reason.message(detail);
            case DATA_SIZE ->
                "the registry has reached its limit of " + SizeSyntax.describe(detail)
                        + " of data: remove some, or raise the heap or limits.max-data-size of every node";
            case NAMESPACE_SIZE ->
                "the namespace has reached its quota of " + SizeSyntax.describe(detail)
                        + " of data: remove some, or raise the quota";
            case NAMESPACE_INSTANCES ->
                "the namespace has reached its quota of " + detail + " instances: remove some, or raise the quota";
            case QUOTAS -> "the registry has reached its limit of " + detail + " quotas: clear some";
        };
    }
}
