package io.serviceregistry.node.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.api.validation.WeightValidator;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.command.ShiftTraffic;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.List;

/** A catalog whose instances have the weight 100, and a version that shares can select. */
final class VersionedCatalog {
    /** The driver checks the whole state after each command, which is too slow for large services. */
    private final RegistryState state =
            new RegistryState(StateMachineDriver.started().image());

    /** Registers the instances {@code VERSION-0}, {@code VERSION-1} and so on. */
    void register(String service, int version, int count) {
        for (int i = 0; i < count; i++) {
            apply(Fixtures.register(Fixtures.spec(service + '/' + version + '-' + i)
                    .withWeight(100)
                    .withMetadata(Fixtures.metadata("version", Integer.toString(version)))));
        }
    }

    /** Sets a share with the weight that its preview has derived, as the API does. */
    ShiftPreview share(String service, int version, double percent) {
        var command =
                new ShiftTraffic(scope(service, version), 0, WeightValidator.share(percent), null, "", null, true);
        ShiftPreview preview = ShiftPreview.of(view(), command.appliedTo(null, 0));
        assertThat(apply(command.withWeightOf(preview.override()))).isEqualTo(CommandOutcome.DONE);
        return preview;
    }

    CommandOutcome apply(Command command) {
        state.beginEntry(new LogEntry(1, 0, List.of()).header(1, state.image().logIndex() + 1));
        return state.apply(LoggedCommand.internal(command)).result().outcome();
    }

    CatalogView view() {
        return new CatalogView(state.image());
    }

    static WeightScope scope(String service, int version) {
        return new WeightScope(Fixtures.service(service), "", "version=" + version);
    }
}
