package io.serviceregistry.node.api.validation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.core.catalog.ProtocolSpecificData;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.testkit.Fixtures;
import org.junit.jupiter.api.Test;

/** Tests validation of an instance's protocol-specific origin data. No public request has that field, so the API tests cannot cover it. */
class OriginValidationTest {
    private static final String FULL = "ü".repeat(ProtocolSpecificData.MAX_DOCUMENT_BYTES / 2);

    @Test
    void acceptsAnUpdateOfOnlyTheOrigin() {
        assertThat(update(new ProtocolSpecificData("eureka", FULL)).origin())
                .isEqualTo(new ProtocolSpecificData("eureka", FULL));
    }

    @Test
    void rejectsAnOversizedDocumentOrAMissingProtocol() {
        assertThatThrownBy(() -> update(new ProtocolSpecificData("eureka", FULL + 'a')))
                .hasMessageContainingAll("origin.document", "65536 bytes");
        assertThatThrownBy(() -> update(new ProtocolSpecificData("", "{}"))).hasMessageContaining("origin.door");
    }

    private static UpdateInstance update(ProtocolSpecificData origin) {
        return InstanceValidator.update(
                new UpdateInstance(Fixtures.key("shop/i-1"), 0, 0, null, null, null, 0, origin));
    }
}
