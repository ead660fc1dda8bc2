package io.serviceregistry.spring.internal;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.client.ClientHttpResponse;

/** A blocking response that reports how its body ends. Closing it early is a success. */
record ObservedResponse(ClientHttpResponse response, BodyOutcome outcome) implements ClientHttpResponse {
    @Override
    public HttpStatusCode getStatusCode() throws IOException {
        return response.getStatusCode();
    }

    @Override
    public String getStatusText() throws IOException {
        return response.getStatusText();
    }

    @Override
    public HttpHeaders getHeaders() {
        return response.getHeaders();
    }

    @Override
    public InputStream getBody() throws IOException {
        return new FilterInputStream(observe(response::getBody)) {
            @Override
            public int read() throws IOException {
                return afterRead(observe(in::read));
            }

            @Override
            public int read(byte[] buffer, int offset, int length) throws IOException {
                return length == 0 ? 0 : afterRead(observe(() -> in.read(buffer, offset, length)));
            }

            @Override
            public void close() throws IOException {
                outcome.succeeded();
                in.close();
            }
        };
    }

    @Override
    public void close() {
        outcome.succeeded();
        response.close();
    }

    private <T> T observe(Read<T> read) throws IOException {
        try {
            return read.run();
        } catch (IOException | RuntimeException failure) {
            outcome.failed(failure);
            throw failure;
        }
    }

    private int afterRead(int result) {
        if (result < 0) {
            outcome.succeeded();
        } else {
            outcome.received();
        }
        return result;
    }

    private interface Read<T> {
        T run() throws IOException;
    }
}
