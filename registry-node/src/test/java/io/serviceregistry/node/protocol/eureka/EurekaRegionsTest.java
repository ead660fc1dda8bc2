package io.serviceregistry.node.protocol.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class EurekaRegionsTest {
    @Test
    void selectsEachRemoteOnceUnderItsOwnName() {
        String regions = "north,west" + " ".repeat(30_000) + ", north,,SOUTH,unknown";

        assertThat(EurekaRegions.select(List.of("west", "north", "south"), regions))
                .containsExactly("west", "north");
    }
}
