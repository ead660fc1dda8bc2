package io.serviceregistry.node.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.federation.FederationChange;
import io.serviceregistry.node.core.federation.FederationImage;
import io.serviceregistry.node.core.state.RegistryState.ApplyResult;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.SortedMap;
import java.util.TreeMap;

/** Rebuilds the catalog from change sets alone, as a watcher would, and checks after each command that it equals the real state. */
public final class ChangeSetReplay {
    private final SortedMap<InstanceKey, InstanceView> instances = new TreeMap<>();
    private FederationImage federation = FederationImage.EMPTY;
    private long revision;

    /** Applies the changes of one command, and compares the rebuilt catalog with the state after that command. */
    public void replay(ApplyResult applied, StateImage after) {
        ChangeSet changes = applied.changes();
        if (changes != null) {
            assertThat(changes.revision()).as("one revision per change set").isEqualTo(revision + 1);
            assertThat(changes.timeMillis()).isEqualTo(after.timeMillis());
            assertThat(applied.result().position().revision()).isEqualTo(changes.revision());
            assertThat(changes.events(FederationChange.class))
                    .hasSize(after.federation().equals(federation) ? 0 : 1);
            if (after.access().revision() != changes.revision()
                    && after.federation().equals(federation)) {
                assertThat(changes.changes()).isNotEmpty();
            }
            assertThat(changes.changes().stream().map(InstanceChange::key))
                    .isSorted()
                    .doesNotHaveDuplicates();
            revision = changes.revision();
            federation = after.federation();
            changes.changes().forEach(this::replay);
        }
        assertThat(after.revision()).isEqualTo(revision);
        assertThat(after.federation()).isEqualTo(federation);
        assertThat(instances).as("the catalog that the changes explain").isEqualTo(catalog(after));
    }

    private void replay(InstanceChange change) {
        assertThat(change.before()).as("before %s", change.key()).isEqualTo(instances.get(change.key()));
        assertThat(change.after()).as("after %s", change.key()).isNotEqualTo(change.before());
        InstanceView after = change.after();
        if (after != null && after.status() == EffectiveStatus.UP) {
            assertThat(change.lostTags())
                    .as("the tags taken from %s, which still claims them", change.key())
                    .noneMatch(after.instance().spec().exclusive().claimed()::contains);
        }
        if (after == null) {
            instances.remove(change.key());
            return;
        }
        assertThat(after.instance().key()).isEqualTo(change.key());
        assertThat(after.instance().modifiedRevision()).isEqualTo(revision);
        assertThat(after.instance().reason()).isEqualTo(change.reason());
        instances.put(change.key(), after);
    }

    /** Returns all instances of a state, as they appear to readers. */
    public static SortedMap<InstanceKey, InstanceView> catalog(StateImage image) {
        CatalogView view = new CatalogView(image);
        SortedMap<InstanceKey, InstanceView> catalog = new TreeMap<>();
        image.services().values().stream()
                .flatMap(service -> view.views(service).stream())
                .forEach(instance -> catalog.put(instance.instance().key(), instance));
        return catalog;
    }
}
