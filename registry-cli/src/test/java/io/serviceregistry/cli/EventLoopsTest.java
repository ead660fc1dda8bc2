package io.serviceregistry.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class EventLoopsTest {
    @Test
    void findsTheEventLoopsOfThisVersionOfGrpc() throws Exception {
        Thread thread = EventLoops.shared().submit(Thread::currentThread).get();

        assertThat(thread).matches(EventLoops::isEventLoop);
    }
}
