package io.serviceregistry.cli.command;

import io.serviceregistry.client.EffectiveStatus;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code drain} command, a shortcut that sets a {@code DRAINING} status override on an instance, a service or a zone. */
@Command(
        name = "drain",
        description = {
            "Drain an instance, a service or a zone.",
            "Drained instances receive no new requests, and finish those in progress. Same as"
                    + " 'override set --status DRAINING'. Use 'undrain' to revert."
        })
final class Drain implements Callable<Integer> {
    private final Session session;

    @Mixin
    private ScopeArguments scope = new ScopeArguments();

    @Mixin
    private IntentOptions intent = new IntentOptions();

    Drain(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        return OverrideCalls.set(session, intent.request(scope.scope(), EffectiveStatus.DRAINING, session));
    }

    /** The {@code undrain} command, which clears a status override. */
    @Command(
            name = "undrain",
            description = {
                "Stop draining an instance, a service or a zone.",
                "Same as 'override clear': removes the status override, even if it is not DRAINING."
            })
    static final class Undo implements Callable<Integer> {
        private final Session session;

        @Mixin
        private ScopeArguments scope = new ScopeArguments();

        Undo(Session session) {
            this.session = session;
        }

        @Override
        public Integer call() {
            return OverrideCalls.clear(session, scope.scope());
        }
    }
}
