package io.serviceregistry.spring.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import jakarta.servlet.ServletInputStream;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.DelegatingServletInputStream;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.web.servlet.function.ServerRequest;

class RewindableServletRequestTest {
    @Test
    void aBodyIsBrokenOnceItsSourceHasFailed() throws IOException {
        InputStream source = new BufferedInputStream(new ByteArrayInputStream(new byte[] {(byte) 200}));
        MockHttpServletRequest original = new MockHttpServletRequest("POST", "/") {
            @Override
            public ServletInputStream getInputStream() {
                return new DelegatingServletInputStream(source);
            }
        };
        RewindableServletRequest request = new RewindableServletRequest(ServerRequest.create(original, List.of()));

        assertThat(request.getInputStream().read()).isEqualTo(200);
        assertThat(request.isBroken()).isFalse();
        source.close();
        assertThatIOException().isThrownBy(request.getInputStream()::read);
        assertThat(request.isBroken()).isTrue();
    }
}
