package io.serviceregistry.spring.internal;

import jakarta.servlet.ReadListener;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.http.HttpServletRequestWrapper;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import org.springframework.util.ReflectionUtils;
import org.springframework.web.servlet.function.ServerRequest;

/** A request whose body can be read again. Depending on its version and interceptors, {@code RestClient} reads it before connecting. */
final class RewindableServletRequest extends HttpServletRequestWrapper {
    /** Bounds the memory of each request in a gateway. */
    private static final int MAX_RETAINED_BYTES = 256 * 1024;

    private final ServerRequest original;
    private final ServletInputStream source;
    private final BufferedInputStream retained;
    private volatile boolean broken;

    RewindableServletRequest(ServerRequest original) {
        super(original.servletRequest());
        this.original = original;
        try {
            this.source = original.servletRequest().getInputStream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        this.retained = new BufferedInputStream(source);
        retained.mark(MAX_RETAINED_BYTES);
    }

    /** Returns the original request with this body. A copy would not do, because Gateway's filters share its attributes. */
    ServerRequest asServerRequest() {
        return (ServerRequest) Proxy.newProxyInstance(
                ServerRequest.class.getClassLoader(),
                new Class<?>[] {ServerRequest.class},
                (proxy, method, arguments) -> method.getName().equals("servletRequest")
                        ? this
                        : ReflectionUtils.invokeMethod(method, original, arguments));
    }

    /** Returns true if reading the body has failed, as it does if the gateway's own client disconnects. */
    boolean isBroken() {
        return broken;
    }

    /** Moves back to the start of the body. Returns false if too much of it has been read. */
    boolean rewind() {
        try {
            retained.reset();
            return true;
        } catch (IOException overLimit) {
            return false;
        }
    }

    @Override
    public ServletInputStream getInputStream() {
        return new ServletInputStream() {
            @Override
            public int read() throws IOException {
                byte[] single = new byte[1];
                return read(single, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(single[0]);
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                try {
                    return retained.read(bytes, offset, length);
                } catch (IOException e) {
                    broken = true;
                    throw e;
                }
            }

            @Override
            public boolean isFinished() {
                try {
                    return source.isFinished() && retained.available() == 0;
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }

            @Override
            public boolean isReady() {
                return source.isReady();
            }

            @Override
            public void setReadListener(ReadListener listener) {
                source.setReadListener(listener);
            }
        };
    }
}
