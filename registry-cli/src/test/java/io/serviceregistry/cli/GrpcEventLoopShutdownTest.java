package io.serviceregistry.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class GrpcEventLoopShutdownTest {
    @Test
    void findsTheEventLoopsOfThisVersionOfGrpc() throws Exception {
        Thread thread =
                GrpcEventLoopShutdown.shared().submit(Thread::currentThread).get();

        assertThat(thread).matches(GrpcEventLoopShutdown::isEventLoop);
    }
}
