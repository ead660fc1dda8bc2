package io.serviceregistry.node.core.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.access.AccessPolicyChange;
import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceKey;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that a change set carries the events of several domains. */
class ChangeSetTest {
    @Test
    void selectsEventsByType() {
        InstanceChange removal =
                new InstanceChange(InstanceKey.of("default", "payments", "i-1"), null, null, ChangeReason.EXPIRED);
        AccessPolicyChange policy = new AccessPolicyChange();

        ChangeSet both = new ChangeSet(1, 2, List.of(removal, policy));

        assertThat(both.events()).containsExactly(removal, policy);
        assertThat(both.changes()).containsExactly(removal);
        assertThat(both.events(AccessPolicyChange.class)).containsExactly(policy);
        assertThat(new ChangeSet(1, 2, List.of(policy)).changes()).isEmpty();
    }
}
