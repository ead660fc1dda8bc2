package io.serviceregistry.node.net.limits;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class ParsedRequestPoolTest {
    private static final int MEGABYTE = 1 << 20;

    private final ParsedRequestPool pool = new ParsedRequestPool(2 * MEGABYTE);

    @Test
    void aFullPoolRejectsOnlyLargeRequestsUntilOneEnds() {
        ParsedRequestPool.Reservation first = pool.open();
        first.growTo(MEGABYTE);
        first.growTo(2 * MEGABYTE);
        ParsedRequestPool.Reservation second = pool.open();

        second.growTo(ParsedRequestPool.EXEMPT_BYTES);
        assertThatThrownBy(() -> second.growTo(MEGABYTE)).isInstanceOf(RequestMemoryException.class);

        first.close();
        first.growTo(MEGABYTE); // too late, so it takes nothing
        second.growTo(MEGABYTE);
        assertThatCode(() -> pool.open().growTo(MEGABYTE)).doesNotThrowAnyException();
    }

    @Test
    void aRequestThatIsAloneAlwaysFits() {
        assertThatCode(() -> pool.open().growTo(10 * MEGABYTE)).doesNotThrowAnyException();
    }
}
