package io.serviceregistry.node.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class DateHeaderTest {
    @Test
    void theDayHasTwoDigits() {
        assertThat(DateHeader.format(Instant.parse("2026-09-04T07:08:09Z").toEpochMilli()))
                .isEqualTo("Fri, 04 Sep 2026 07:08:09 GMT");
    }

    @Test
    void theDateFollowsTheClockInBothDirections() {
        assertThat(DateHeader.format(1_999)).endsWith("00:00:01 GMT");
        assertThat(DateHeader.format(2_000)).endsWith("00:00:02 GMT");
        assertThat(DateHeader.format(1_000)).endsWith("00:00:01 GMT");
    }
}
