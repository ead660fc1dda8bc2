package io.serviceregistry.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class GrpcEventLoopsTest {
    @Test
    void findsTheEventLoopsOfThisVersionOfGrpc() throws Exception {
        Thread thread = GrpcEventLoops.shared().submit(Thread::currentThread).get();

        assertThat(thread).matches(GrpcEventLoops::isEventLoop);
    }
}
