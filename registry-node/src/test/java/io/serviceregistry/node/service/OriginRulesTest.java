package io.serviceregistry.node.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.core.command.UpdateInstance;
import io.serviceregistry.node.core.model.Origin;
import io.serviceregistry.node.testkit.Fixtures;
import org.junit.jupiter.api.Test;

/** Tests validation of an instance's protocol-specific origin data. No public request has that field, so the API tests cannot cover it. */
class OriginRulesTest {
    private static final String FULL = "ü".repeat(Origin.MAX_DOCUMENT_BYTES / 2);

    @Test
    void anOriginAloneIsAnUpdate() {
        assertThat(update(new Origin("eureka", FULL)).origin()).isEqualTo(new Origin("eureka", FULL));
    }

    @Test
    void aDocumentIsBoundedInBytesAndNeedsItsDoor() {
        assertThatThrownBy(() -> update(new Origin("eureka", FULL + 'a')))
                .hasMessageContainingAll("origin.document", "65536 bytes");
        assertThatThrownBy(() -> update(new Origin("", "{}"))).hasMessageContaining("origin.door");
    }

    private static UpdateInstance update(Origin origin) {
        return InstanceRules.update(new InstanceUpdate(Fixtures.key("shop/i-1"), 0, 0, null, null, null, null, origin));
    }
}
