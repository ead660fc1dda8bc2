package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.error.AuthorizationException;
import io.serviceregistry.node.api.error.CommandRejectedException;
import io.serviceregistry.node.api.error.TooManyWaitingReadsException;
import io.serviceregistry.node.api.error.WrongClusterException;
import io.serviceregistry.node.auth.AuditLog;
import io.serviceregistry.node.core.access.RevokeGrant;
import io.serviceregistry.node.core.access.RotateToken;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.catalog.command.ClearOverride;
import io.serviceregistry.node.core.catalog.command.DeregisterInstance;
import io.serviceregistry.node.core.catalog.command.ExtendHold;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.ReleaseHold;
import io.serviceregistry.node.core.catalog.command.ReportCheck;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.catalog.command.SetWeightOverride;
import io.serviceregistry.node.core.catalog.command.ShiftTraffic;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.core.federation.RemoveRemote;
import io.serviceregistry.node.core.federation.SetRemote;
import io.serviceregistry.node.core.kv.KeyTransaction;
import io.serviceregistry.node.core.lock.AcquireLock;
import io.serviceregistry.node.core.lock.CloseSession;
import io.serviceregistry.node.core.lock.OpenSession;
import io.serviceregistry.node.core.lock.ReleaseLock;
import io.serviceregistry.node.core.lock.ResumeLocks;
import io.serviceregistry.node.core.quota.SetQuota;
import io.serviceregistry.node.core.state.DeleteNamespace;
import io.serviceregistry.node.error.ApiException;
import io.serviceregistry.node.replication.IndeterminateOutcomeException;
import io.serviceregistry.node.replication.NoQuorumException;
import io.serviceregistry.node.replication.NotProposedException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Writes the audit log entry of one change as soon as its outcome is known. */
record AuditRecorder(
        Optional<AuditLog> log,
        Supplier<AuditLog.Caller> caller,
        BooleanSupplier authorized,
        Supplier<String> description) {
    /** Logs the outcome of a change when it completes, and returns a future with the same outcome. */
    <T> CompletableFuture<T> track(CompletableFuture<T> change, Function<T, OptionalLong> revision) {
        return log.map(auditLog -> change.whenComplete((done, failure) -> {
                    if (failure == null) {
                        auditLog.add(caller.get(), description.get(), "OK", revision.apply(done));
                    } else {
                        logFailure(auditLog, failure instanceof CompletionException ? failure.getCause() : failure);
                    }
                }))
                .orElse(change);
    }

    /** Logs only if a step before the change fails to authorize the caller, and returns a future with the same outcome. */
    <T> CompletableFuture<T> trackDenial(CompletableFuture<T> step) {
        return step.whenComplete((done, failure) -> {
            if ((failure instanceof CompletionException ? failure.getCause() : failure)
                    instanceof AuthorizationException denied) {
                log.ifPresent(auditLog -> logFailure(auditLog, denied));
            }
        });
    }

    private void logFailure(AuditLog auditLog, @Nullable Throwable failure) {
        if (failure instanceof AuthorizationException
                || failure instanceof WrongClusterException
                || failure instanceof NoQuorumException
                || failure instanceof TooManyWaitingReadsException) {
            auditLog.addDenial(
                    caller.get(),
                    description.get(),
                    ((ApiException) failure).code().name());
        } else if (failure instanceof NotProposedException limited
                && limited.reason() == NotProposedException.Reason.KEY_WRITE_RATE_LIMIT) {
            auditLog.addDenial(caller.get(), description.get(), limited.reason().name());
        } else if (failure instanceof NotProposedException notProposed) {
            auditLog.add(caller.get(), description.get(), notProposed.reason().name(), OptionalLong.empty());
        } else if (failure instanceof CommandRejectedException rejected) {
            auditLog.add(
                    caller.get(),
                    description.get(),
                    rejected.reason().name(),
                    OptionalLong.of(rejected.position().revision()));
        } else if (failure instanceof IndeterminateOutcomeException) {
            auditLog.add(caller.get(), description.get(), "INDETERMINATE", OptionalLong.empty());
        } else if (authorized.getAsBoolean()) {
            auditLog.add(caller.get(), description.get(), "FAILED", OptionalLong.empty());
        } else {
            auditLog.addDenial(
                    caller.get(), description.get(), "FAILED"); // anyone can cause these, so they must be capped
        }
    }

    /** Returns a short description of a command for the audit log. Omits token hashes, metadata and values, which may contain secrets. */
    static String describe(Command command) {
        if (command instanceof RegisterInstance register) {
            return "register " + register.spec().key();
        }
        if (command instanceof UpdateInstance update) {
            return "update " + update.key() + (update.status() == null ? "" : " to " + update.status());
        }
        if (command instanceof ReportCheck report) {
            return "report check " + report.name() + " of " + report.key() + " as " + report.status();
        }
        if (command instanceof DeregisterInstance deregister) {
            return "deregister " + deregister.key() + (deregister.crashed() ? " as crashed" : "");
        }
        if (command instanceof SetOverride set) {
            return "override " + set.scope() + " as " + set.status()
                    + (set.exceptions().isEmpty() ? "" : " except " + set.exceptions())
                    + (set.reason().isEmpty() ? "" : ": " + set.reason());
        }
        if (command instanceof ClearOverride clear) {
            return "clear the override of " + clear.scope();
        }
        if (command instanceof SetWeightOverride set) {
            return set.weight() == SetWeightOverride.CLEAR
                    ? "clear the weight override of " + set.scope()
                    : "override the weight of " + set.scope() + " as " + set.weight()
                            + (set.reason().isEmpty() ? "" : ": " + set.reason());
        }
        if (command instanceof ShiftTraffic shift) {
            return "override the weight of " + shift.scope() + " as "
                    + (shift.share() == null
                            ? shift.weight()
                            : "a share of " + shift.share().percent() + '%')
                    + (shift.reason() == null || shift.reason().isEmpty() ? "" : ": " + shift.reason());
        }
        if (command instanceof SetQuota quota) {
            return "set the quota of " + quota.namespace() + " to " + quota.maxInstances() + " instances and "
                    + quota.maxBytes() + " bytes";
        }
        if (command instanceof DeleteNamespace delete) {
            return "delete namespace " + delete.namespace() + (delete.force() ? " with force" : "");
        }
        if (command instanceof ExtendHold extend) {
            return "extend the hold of " + extend.service() + " for " + extend.minRemainingMillis() + " ms";
        }
        if (command instanceof ReleaseHold release) {
            return "release the hold of " + release.service();
        }
        if (command instanceof SetGrant grant) {
            return "grant " + grant.principal() + ' ' + grant.rules() + lifetime(grant.expiresAfterMillis());
        }
        if (command instanceof RotateToken rotate) {
            return (rotate.tokenHash().isEmpty() ? "keep the secret of " : "rotate ") + rotate.principal()
                    + lifetime(rotate.expiresAfterMillis()) + ", with an overlap of " + rotate.overlapMillis() + " ms";
        }
        if (command instanceof RevokeGrant revoke) {
            return "revoke " + revoke.principal();
        }
        if (command instanceof SetClosed mode) {
            return mode.enforced() ? "close the registry" : "open the registry";
        }
        if (command instanceof SetRemote set) {
            RemoteCluster remote = set.remote();
            return "set " + remote + ", mirroring " + remote.namespaces() + ", home of "
                    + remote.homeNamespaces().size() + " namespaces";
        }
        if (command instanceof RemoveRemote remove) {
            return "remove remote " + remove.name();
        }
        if (command instanceof ResumeLocks resume) {
            return "resume locks, skip wait: " + resume.skipWait() + ", skip remotes: " + resume.skipRemotes()
                    + ", reclaim: " + resume.reclaimNamespace();
        }
        if (command instanceof OpenSession open) {
            return "open session " + open.spec().name();
        }
        if (command instanceof CloseSession close) {
            return "close session " + close.sessionId() + " in " + close.namespace();
        }
        if (command instanceof AcquireLock acquire) {
            return "acquire lock " + acquire.lock() + " for session " + acquire.sessionId();
        }
        if (command instanceof ReleaseLock release) {
            return "release lock " + release.lock() + " of session " + release.sessionId();
        }
        if (command instanceof KeyTransaction transaction) {
            return transaction.operations().stream()
                    .filter(operation -> !operation.type().isCondition())
                    .map(operation -> operation.type() + " " + operation.key())
                    .collect(Collectors.joining(", ", "write keys in " + transaction.namespace() + ": ", ""));
        }
        return command.getClass().getSimpleName();
    }

    private static String lifetime(@Nullable Long millis) {
        return millis == null ? "" : millis == 0 ? " for ever" : " for " + millis + " ms";
    }
}
