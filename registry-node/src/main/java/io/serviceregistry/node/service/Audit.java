package io.serviceregistry.node.service;

import io.serviceregistry.node.auth.AuditLog;
import io.serviceregistry.node.core.access.Identity;
import io.serviceregistry.node.core.command.ClearOverride;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.DeregisterInstance;
import io.serviceregistry.node.core.command.RegisterInstance;
import io.serviceregistry.node.core.command.ReleaseHold;
import io.serviceregistry.node.core.command.ReportCheck;
import io.serviceregistry.node.core.command.RevokeGrant;
import io.serviceregistry.node.core.command.SetClosed;
import io.serviceregistry.node.core.command.SetGrant;
import io.serviceregistry.node.core.command.SetOverride;
import io.serviceregistry.node.core.command.UpdateInstance;
import io.serviceregistry.node.replication.IndeterminateOutcomeException;
import io.serviceregistry.node.replication.NoQuorumException;
import io.serviceregistry.node.replication.NotProposedException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Writes the audit log entry of one change as soon as its outcome is known. */
record Audit(Optional<AuditLog> log, Identity caller, Supplier<String> what) {
    /** Logs the outcome of a change when it completes, and returns a future with the same outcome. */
    <T> CompletableFuture<T> of(CompletableFuture<T> change, Function<T, OptionalLong> revision) {
        return log.map(lines -> change.whenComplete((done, failure) -> {
                    if (failure == null) {
                        lines.add(caller, what.get(), "OK", revision.apply(done));
                    } else {
                        failed(lines, failure instanceof CompletionException ? failure.getCause() : failure);
                    }
                }))
                .orElse(change);
    }

    private void failed(AuditLog lines, @Nullable Throwable failure) {
        if (failure instanceof DeniedException denied) {
            lines.addRefusal(caller, what.get(), denied.reason().name());
        } else if (failure instanceof NoQuorumException) {
            lines.addRefusal(caller, what.get(), "NO_QUORUM");
        } else if (failure instanceof TooManyWaitingException) {
            lines.addRefusal(caller, what.get(), "OVERLOADED");
        } else if (failure instanceof NotProposedException notProposed) {
            lines.add(caller, what.get(), notProposed.reason().name(), OptionalLong.empty());
        } else if (failure instanceof RejectedException rejected) {
            lines.add(
                    caller,
                    what.get(),
                    rejected.reason().name(),
                    OptionalLong.of(rejected.position().revision()));
        } else {
            lines.add(
                    caller,
                    what.get(),
                    failure instanceof IndeterminateOutcomeException ? "INDETERMINATE" : "FAILED",
                    OptionalLong.empty());
        }
    }

    /** Returns a short description of a command for the audit log. Omits token hashes and metadata, which may contain secrets. */
    static String words(Command command) {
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
            return "deregister " + deregister.key();
        }
        if (command instanceof SetOverride set) {
            return "override " + set.scope() + " as " + set.status()
                    + (set.reason().isEmpty() ? "" : ": " + set.reason());
        }
        if (command instanceof ClearOverride clear) {
            return "clear the override of " + clear.scope();
        }
        if (command instanceof ReleaseHold release) {
            return "release the hold of " + release.service();
        }
        if (command instanceof SetGrant grant) {
            Long millis = grant.expiresAfterMillis();
            return "grant " + grant.who() + ' ' + grant.rules()
                    + (millis == null ? "" : millis == 0 ? " for ever" : " for " + millis + " ms");
        }
        if (command instanceof RevokeGrant revoke) {
            return "revoke " + revoke.who();
        }
        if (command instanceof SetClosed mode) {
            return mode.closed() ? "close the registry" : "open the registry";
        }
        return command.getClass().getSimpleName();
    }
}
